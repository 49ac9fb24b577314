import { existsSync } from "node:fs";
import { expect, test } from "vitest";
import { type Cases, MARKUP, shellSpec } from "./stage.ts";

/** The pages of services and tasks. */
export const serviceCases: Cases = (stage) => {
  test("logs follow, can be searched, paused and copied, and markup stays text", async () => {
    const { page, web, open, button, see } = stage();
    await open(`services/${web}/logs`, "web");
    const log = page.getByRole("log");
    await log.getByText(`${MARKUP} `).first().waitFor();
    await page.getByLabel("Search the log").fill("@worker-1");
    await log.getByText("@worker-1").first().waitFor();
    await button("Pause").click();
    const paused = await log.innerText();
    expect(paused).toContain("@worker-1");
    expect(paused).not.toContain("@manager");
    await button("Copy").click();
    await button("Copied").waitFor();
    expect(await page.evaluate("navigator.clipboard.readText()")).toContain(`@worker-1 ${MARKUP} `);
    expect(await log.innerText()).toBe(paused);
    await button("Continue").click();
    await expect.poll(() => log.innerText()).not.toBe(paused);
    await page.getByLabel("Exact text").fill(MARKUP);
    await button("Search on the nodes").click();
    await page.getByLabel("Found lines").getByText(MARKUP).first().waitFor();
    await page.getByLabel("Exact text").fill("in no line");
    await button("Search on the nodes").click();
    await see("Found 0 lines.");
    await open(`services/${web}/spec`, "web");
    await see(`WORD=${MARKUP}`);
    expect(await page.locator("main img").count()).toBe(0);
  });

  test("a service shows what it uses, its failed tasks, and why tasks wait", async () => {
    const { swarm, page, open, see, createService } = stage();
    const api = await swarm.api();
    const secret = await api.secrets.create({ Name: "password", Data: btoa("x") });
    const reference = {
      SecretID: secret.ID,
      SecretName: "password",
      File: { Name: "p", UID: "0", GID: "0", Mode: 0o400 },
    };
    const waiting = await createService("waiting", 1, "", {
      ContainerSpec: { Image: "process", Command: ["true"], Secrets: [reference] },
      Placement: { Constraints: ["node.labels.disk==ssd"] },
    });
    const failing = await createService("failing", 1, "exit 42", {
      RestartPolicy: { Condition: "none" },
    });
    await open("tasks", "Tasks");
    await page.getByRole("region", { name: "Tasks without a node" }).getByRole("link").click();
    await page.locator(".finding").getByText("node.labels.disk").first().waitFor();
    await open(`services/${waiting}`, "waiting");
    await page.getByText("password", { exact: true }).waitFor();
    await open(`services/${failing}`, "failing");
    await page
      .getByRole("group", { name: "Ended tasks" })
      .getByRole("cell", { name: "42", exact: true })
      .waitFor();
    await Promise.all([waiting, failing].map((id) => api.services.remove(id)));
    await see("No such service");
  });

  test("a terminal runs a command in a task on another node, and closes when the page is left", async () => {
    const { swarm, page, open, button, see, createService } = stage();
    const remote = await createService("remote", 1, "exec sleep 1000", {
      Placement: { Constraints: ["node.role==worker"] },
    });
    const [task] = await swarm.running(remote, 1);
    await open(`tasks/${task!.ID}/terminal`, "remote.1");
    const run = async (line: string): Promise<void> => {
      await button("Run").click();
      await page.locator(".xterm textarea:focus").waitFor({ state: "attached" });
      await page.keyboard.type(`${line}\n`);
    };
    await run('echo "$WORD" $((6 * 7)); exit 3');
    await see(`${MARKUP} 42`);
    await see("The command has ended with exit code 3.");
    await run("echo shell=$$.");
    const pid = /shell=(\d+)/.exec(await page.getByText(/shell=\d+\./).innerText())![1]!;
    await page.keyboard.press("Shift+Tab");
    await page.getByLabel("Command").and(page.locator(":focus")).waitFor();
    await open("tasks", "Tasks");
    await expect.poll(() => existsSync(`/proc/${pid}`)).toBe(false);
    await (await swarm.api()).services.remove(remote);
  });

  test("a task in a crash loop is red, and its page shows the last lines of output", async () => {
    const { swarm, page, open, createService } = stage();
    const id = await createService("crashing", 3, 'echo "$WORD $((6 * 7))" >&2; exit 1', {
      RestartPolicy: { Delay: 600e9 },
    });
    await open(`services/${id}`, "crashing");
    const tasks = page.getByRole("group", { name: "Tasks", exact: true });
    await expect
      .poll(() => tasks.locator(".badge.bad").allInnerTexts())
      .toEqual(Array(3).fill("restarting"));
    await tasks.getByRole("link", { name: "crashing.1" }).click();
    await page.getByRole("heading", { level: 1, name: "crashing.1" }).waitFor();
    await page.locator(".page-head .badge.bad").getByText("restarting").waitFor();
    await page.getByRole("group", { name: "Last output" }).getByText(`${MARKUP} 42`).waitFor();
    expect(await page.locator("main").innerText()).not.toContain("service logs");
    await (await swarm.api()).services.remove(id);
  });

  test("the list of services has stacks, ports and a filter, and 0 of 3 is red", async () => {
    const { swarm, page, open } = stage();
    const api = await swarm.api();
    await api.services.create({
      ...shellSpec("unplaced", 3, "true", {
        Placement: { Constraints: ["node.labels.disk==ssd"] },
      }),
      Labels: { "com.docker.stack.namespace": "mail" },
      EndpointSpec: { Ports: [{ TargetPort: 2525, PublishedPort: 2525, PublishMode: "host" }] },
    });
    await open("services", "Services");
    const rows = page.locator("tbody tr");
    await rows.first().locator(".badge.bad").getByText("0 of 3").waitFor();
    await page.getByLabel("Filter by name").fill("2525");
    await expect
      .poll(() => rows.allInnerTexts())
      .toEqual([expect.stringMatching(/^unplaced\s+0 of 3\s+mail\s+2525:2525\s/)]);
    await api.services.remove("unplaced");
  });
};

import { chmod, writeFile } from "node:fs/promises";
import { get } from "node:https";
import { join } from "node:path";
import type { StackSpecJson } from "@waggle/client";
import { LISTEN_ADDRESS } from "@waggle/local-swarm/testing";
import { expect, test } from "vitest";
import { type Cases, MARKUP, shellSpec } from "./stage.ts";

const SLEEP = "exec sleep 1000";
const SERVER =
  "http.createServer((q, a) => { console.log('GET', q.url); a.writeHead(+q.url.slice(1)).end() }).listen(process.env.PORT)";
const FILE = { Name: "key", UID: "0", GID: "0", Mode: 0o400 };

/**
 * `api` waits until the job `migrate` has completed, and that waits until the file `gate` exists.
 */
function shop(gate: string, replicas: number): StackSpecJson {
  const job = (name: string, script: string) => ({
    Name: name,
    Mode: { ReplicatedJob: {} },
    TaskTemplate: shellSpec(name, 1, script).TaskTemplate,
  });
  const api = shellSpec("shop_api", replicas, "", {
    ContainerSpec: {
      Image: "process",
      Command: [process.execPath, "-e", SERVER],
      Secrets: [{ SecretID: "", SecretName: "shop_key", File: FILE }],
    },
  });
  const route = { "waggle.route.host": "shop.localhost", "waggle.route.port": "3000" };
  return {
    Name: "shop",
    Secrets: [{ Name: "shop_key", Data: btoa("the value") }],
    Services: [
      { Spec: job("shop_migrate", `until [ -e ${gate} ]; do sleep 0.1; done`) },
      {
        Spec: { ...api, Labels: route },
        DependsOn: [{ Service: "shop_migrate", Condition: "completed" }],
      },
      {
        Spec: {
          ...job("shop_backup", "echo saved $((6 * 7))"),
          Labels: { "waggle.schedule": "@yearly" },
        },
      },
    ],
  };
}

/** The first case deploys the stack `shop`, which stays. */
export const stackCases: Cases = (stage) => {
  const gate = (): string => join(stage().swarm.directory, "gate");

  test("a deployment is shown step by step, and then the stack runs", async () => {
    const { swarm, page, open, column } = stage();
    await open("", "Stacks");
    await (
      await swarm.api()
    ).stacks.deploy("shop", {
      Spec: shop(gate(), 1),
      Author: MARKUP,
      Source: { Commit: "1a2b3c4d".repeat(5), Clean: false, Message: `Open ${MARKUP}` },
    });
    await column("shop").getByText("deploying").waitFor();
    await column("shop").getByRole("link", { name: "shop", exact: true }).click();
    const deployment = page.getByRole("region", { name: "Deployment" });
    await deployment.getByText("waits until shop_migrate has completed").waitFor();
    // On a node of root, the job runs as a user of its own.
    await chmod(swarm.directory, 0o711);
    await writeFile(gate(), "");
    await page
      .locator(".page-head .badge")
      .getByText(/^(?:running|at risk)$/)
      .waitFor();
    expect(await deployment.count()).toBe(0);
    await page.getByRole("row", { name: /^migrate completed/ }).waitFor();
    await page.getByRole("listitem", { name: "Revision 1" }).getByText(`by ${MARKUP}`).waitFor();
    await page.getByText(`1a2b3c4 Open ${MARKUP} uncommitted changes`).waitFor();
    expect(await page.locator("main img").count()).toBe(0);
  });

  test("a stack has its routes, the names of its secrets, and the memory of its services", async () => {
    const { page, open, column } = stage();
    await page.getByRole("row", { name: /^shop_key\S* secret api/ }).waitFor();
    await page.getByRole("row", { name: /^api 1 of 1 .*% .*iB/ }).waitFor();
    await page
      .getByRole("row", { name: /^shop.localhost swarm's authority, until .* api port 3000/ })
      .waitFor();
    await open("", "Stacks");
    const link = column("shop").getByRole("link", { name: "shop.localhost" });
    expect(await link.getAttribute("href")).toMatch(/^https:\/\/shop\.localhost(:\d+)?\/$/);
  });

  test("a scheduled job runs on request, and its run links to its output", async () => {
    const { page, open, button, confirm, see } = stage();
    await open("stacks/shop", "shop");
    await page.getByRole("row", { name: /^backup none yet @yearly UTC in \d/ }).waitFor();
    await button("Run now").click();
    await confirm("Run", "outside its schedule");
    const row = page
      .getByRole("group", { name: "Schedules" })
      .getByRole("row", { name: /succeeded/ });
    await row.getByRole("link", { name: "Logs" }).click();
    await see("saved 42");
  });

  test("a route has its requests and errors, and the stack has one log for all services", async () => {
    const { swarm, page, open, see } = stage();
    const [route] = await (await swarm.api()).routes.list();
    const statusOf = (path: string) =>
      new Promise((resolve, reject) => {
        const { port, host, hostname: servername } = new URL(route!.URL);
        const target = {
          host: LISTEN_ADDRESS.split(":")[0],
          port,
          path,
          servername,
          headers: { host },
        };
        get({ ...target, agent: false, rejectUnauthorized: false }, (answer) =>
          resolve(answer.resume().statusCode),
        ).on("error", reject);
      });
    for (const status of [200, 404, 500]) expect(await statusOf(`/${status}`)).toBe(status);
    await open("stacks/shop", "shop");
    await page.getByRole("row", { name: /^shop.localhost .* port 3000 3 1$/ }).waitFor();
    await page.getByRole("navigation").getByRole("link", { name: "Logs" }).click();
    await see(/api\.1\.\w{8}@\S+ GET \/500/);
    await see(/backup\.\w+\.\w{8}@\S+ saved 42/);
    await open("stacks/shop", "shop");
  });

  test("a revision lists its differences, and a rollback has a plan", async () => {
    const { swarm, page, open, button, confirm } = stage();
    await open("stacks/shop", "shop");
    await (await swarm.api()).stacks.deploy("shop", { Spec: shop(gate(), 2), Author: "ana" });
    const revision = (number: number) => page.getByRole("listitem", { name: `Revision ${number}` });
    await revision(2).getByText("api replicas 1 → 2").waitFor();
    await revision(2).getByText("deployed").waitFor();
    await button("Roll back").click();
    await page.getByRole("dialog").getByText("1a2b3c4").waitFor();
    await confirm("Roll back", "replicas 2 → 1");
    await revision(3).getByText("1a2b3c4").waitFor();
    await revision(3).getByText("restores revision 1").waitFor();
    await page.getByRole("row", { name: /^api 1 of 1/ }).waitFor();
    await button("Close").click();
  });

  test("recent changes include those from before the page was opened", async () => {
    const { page, open, see } = stage();
    await open("", "Stacks");
    await page.reload();
    await see("shop: revision 2 is deployed");
  });

  test("a rollback with a hazard starts only when that is ticked", async () => {
    const { swarm, page, open, button } = stage();
    const { stacks } = await swarm.api();
    for (const tls of ["false", "true"]) {
      const route = { host: "plain.localhost", port: "3000", tls };
      const labels = Object.entries(route).map(
        ([key, value]) => [`waggle.route.${key}`, value] as const,
      );
      const Spec = { ...shellSpec("plain_web", 0, SLEEP), Labels: Object.fromEntries(labels) };
      await stacks.deploy("plain", { Spec: { Name: "plain", Services: [{ Spec }] }, Force: true });
      await expect
        .poll(async () => (await stacks.inspect("plain")).Revision.State)
        .toBe("deployed");
    }
    await open("stacks/plain", "plain");
    await button("Roll back").click();
    const dialog = page.getByRole("dialog");
    await dialog.getByText("plain.localhost loses TLS").waitFor();
    await dialog.getByRole("button", { name: "Roll back" }).click();
    expect((await stacks.inspect("plain")).Revision.Number).toBe(2);
    await dialog.getByLabel("Accept tls-lost").check();
    await dialog.getByRole("button", { name: "Roll back" }).click();
    await page.getByRole("listitem", { name: "Revision 3" }).getByText("deployed").waitFor();
    await button("Close").click();
    await stacks.remove("plain");
  });

  test("a stack that is only a label has a page, whatever its name", async () => {
    const { swarm, page, open, column, see } = stage();
    const api = await swarm.api();
    const name = `../100% ${MARKUP}`;
    const spec = {
      ...shellSpec("labelled", 0, SLEEP),
      Labels: { "com.docker.stack.namespace": name },
    };
    await api.services.create(spec);
    await open("", "Stacks");
    await column("Without a stack").getByRole("link", { name: "web" }).waitFor();
    await page.getByRole("link", { name }).click();
    await see("This stack is only a label");
    await page.getByRole("row", { name: /^labelled 0 of 0/ }).waitFor();
    const log = page.waitForResponse((answer) => answer.url().includes("/logs?"));
    await page.getByRole("navigation").getByRole("link", { name: "Logs" }).click();
    expect((await log).status()).toBe(200);
    await api.services.remove("labelled");
    await see("No such stack");
  });
};

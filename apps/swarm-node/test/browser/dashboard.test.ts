// @module-tag chromium
// The tests share one swarm and one page. The last ones kill nodes.
import { once } from "node:events";
import { existsSync } from "node:fs";
import { createServer, type IncomingHttpHeaders } from "node:http";
import type { AddressInfo } from "node:net";
import { type Browser, type Page, startBrowser } from "@waggle/local-swarm/testing/browser";
import {
  type LocalNode,
  startDashboardSwarm,
  type TestSwarm,
  waitUntil,
} from "@waggle/local-swarm/testing";
import axe from "axe-core";
import { afterAll, afterEach, beforeAll, expect, onTestFinished, test } from "vitest";

const MARKUP = "<img src=x onerror=alert(1)>";
const PAGE_BYTES_MAX = 300_000;

let swarm: TestSwarm;
let managers: readonly LocalNode[];
let worker: LocalNode;
let browser: Browser;
let page: Page;
let web: string;
/** Exceptions, violations of the policy, and requests to other machines. */
const faults: string[] = [];

beforeAll(async () => {
  browser = await startBrowser();
  swarm = await startDashboardSwarm(3, 1);
  ({ managers } = swarm);
  worker = swarm.workers[0]!;
  web = await createService("web", 4, 'while :; do echo "$WORD $((n += 1))"; sleep 0.2; done');
  await swarm.running(web, 4);
  const context = await browser.newContext({ permissions: ["clipboard-read", "clipboard-write"] });
  context.setDefaultTimeout(40_000);
  page = await context.newPage();
  page.on("pageerror", ({ message }) => faults.push(message));
  page.on("console", (message) => {
    if (/Content Security Policy|Trusted/.test(message.text())) faults.push(message.text());
  });
  page.on("request", (request) => {
    if (new URL(request.url()).hostname !== "127.0.0.1") faults.push(request.url());
  });
  await page.goto(await managers[0]!.client.swarm.dashboardLink());
});
afterEach(() => {
  expect(faults.splice(0)).toEqual([]);
});
afterAll(async () => {
  await browser.close();
  await swarm.stop();
});

async function createService(
  name: string,
  replicas: number,
  script: string,
  template: object = {},
): Promise<string> {
  const spec = {
    Name: name,
    Mode: { Replicated: { Replicas: replicas } },
    UpdateConfig: { Parallelism: 0, Monitor: 1e8 },
    RollbackConfig: { Parallelism: 0, Monitor: 1e8 },
    TaskTemplate: {
      ContainerSpec: { Image: "process", Command: ["sh", "-c", script], Env: [`WORD=${MARKUP}`] },
      ...template,
    },
  };
  return (await (await swarm.api()).services.create(spec)).ID;
}

async function open(path: string, heading: string): Promise<void> {
  await page.evaluate(`location.hash = "#/${path}"`);
  await page.getByRole("heading", { level: 1, name: heading }).waitFor();
}

const button = (name: string) => page.getByRole("button", { name, exact: true });
const dialog = () => page.getByRole("dialog");
const column = (name: string) => page.getByRole("article", { name });
const see = (text: string | RegExp) => page.getByText(text).first().waitFor();

/** Waits for the preview, and carries out the action. */
async function confirm(verb: string, preview: string | RegExp): Promise<void> {
  await dialog().getByText(preview).first().waitFor();
  await dialog().getByRole("button", { name: verb, exact: true }).click();
  await waitUntil("the dialog to close", async () => (await dialog().count()) === 0 || undefined, {
    describe: async () => JSON.stringify(await dialog().allInnerTexts()),
  });
}

async function environmentOf(serviceId: string): Promise<unknown> {
  return (await swarm.service(serviceId)).Spec.TaskTemplate.ContainerSpec.Env;
}

test("the link shows all nodes and tasks in a small page, and the token is removed from the URL", async () => {
  await expect.poll(() => page.locator(".column .tile.running").count()).toBe(4);
  expect(await page.getByRole("article").count()).toBe(4);
  await column("worker-1").getByText(/\d%/).first().waitFor();
  expect(page.url()).not.toContain("token");
  const bytes = await page.evaluate(
    "performance.getEntries().reduce((sum, each) => sum + (each.decodedBodySize ?? 0), 0)",
  );
  expect(bytes).toBeLessThan(PAGE_BYTES_MAX);
});

test("without the token, the page shows nothing of the swarm", async () => {
  const stranger = await browser.newPage();
  onTestFinished(() => stranger.close());
  await stranger.goto(`${new URL(page.url()).origin}/#token=wrong`);
  await stranger.getByText("This page needs its link").waitFor();
  expect(await stranger.content()).not.toContain("worker-1");
});

test("a page of another origin can read and change nothing, even with the token", async () => {
  const site = createServer((_request, response) => response.end("another site")).listen(
    0,
    "127.0.0.1",
  );
  await once(site, "listening");
  const stranger = await browser.newPage();
  onTestFinished(async () => {
    await stranger.close();
    site.close();
  });
  await stranger.goto(`http://127.0.0.1:${(site.address() as AddressInfo).port}/`);
  const [origin, token] = (await managers[0]!.client.swarm.dashboardLink()).split("/#token=") as [
    string,
    string,
  ];
  const { Version: version, Spec: spec } = await swarm.service(web);
  const headers = { Authorization: `Bearer ${token}` };
  const change = {
    method: "POST",
    headers,
    body: JSON.stringify({ ...spec, Labels: { changed: "yes" } }),
  };
  const attempt = (path: string, init: object) =>
    stranger.evaluate(
      `fetch("${origin}${path}", ${JSON.stringify(init)}).then((answer) => answer.type, () => "refused")`,
    );
  expect(await attempt(`/api/services/${web}`, { headers })).toBe("refused");
  expect(await attempt(`/api/services/${web}/update?version=${version.Index}`, change)).toBe(
    "refused",
  );
  await attempt(`/api/services/${web}/update?version=${version.Index}`, {
    ...change,
    mode: "no-cors",
  });
  expect((await swarm.service(web)).Spec).toEqual(spec);
});

test("logs follow, can be searched, paused and copied, and markup stays text", async () => {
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
  await open(`services/${web}/spec`, "web");
  await see(`WORD=${MARKUP}`);
  expect(await page.locator("main img").count()).toBe(0);
});

test("a service shows what it uses, its failed tasks, and why tasks wait", async () => {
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
  await open("", "Overview");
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

test("a new page takes the focus before it is drawn, so typing is not interrupted", async () => {
  const focused = await page.evaluate(`new Promise((resolve) => {
    new MutationObserver(() => {
      if (document.querySelector("h1").textContent === "Nodes") resolve(document.activeElement.outerHTML);
    }).observe(document.body, { childList: true, subtree: true });
    location.hash = "#/nodes";
  })`);
  expect(focused).toMatch(/^<h1.*Nodes/);
});

test("the search box keeps the focus when the shown service is removed", async () => {
  const removed = await createService("removed", 0, "true");
  await open(`services/${removed}`, "removed");
  await page.keyboard.press("/");
  await page.keyboard.type("we");
  await (await swarm.api()).services.remove(removed);
  await expect.poll(() => page.title()).toContain("No such service");
  expect(await page.evaluate("document.activeElement.tagName")).toBe("INPUT");
  await page.keyboard.type("b\n");
  await page.getByRole("heading", { level: 1, name: "web" }).waitFor();
});

test("scaling works with the keyboard, has a preview, and can be undone", async () => {
  await open("", "Overview");
  await page.keyboard.press("/");
  await page.keyboard.type("web\n");
  await page.getByRole("heading", { level: 1, name: "web" }).and(page.locator(":focus")).waitFor();
  await page.keyboard.press("Tab");
  await page.keyboard.press("Enter");
  await see("Nothing would change.");
  await page.keyboard.press("ArrowUp");
  await dialog()
    .getByRole("row", { name: /web\.5 starts/ })
    .waitFor();
  expect(await swarm.tasks(web)).toHaveLength(4);
  await page.keyboard.press("Enter");
  await see("5 of 5 running");
  await button("Undo").click();
  await confirm("Scale", "stops");
  await see("4 of 4 running");
});

test("an action is refused if the spec changed after its preview", async () => {
  await open(`services/${web}`, "web");
  await button("Restart").click();
  await see("A restart cannot be undone.");
  await swarm.updateService(web, (spec) => ({ ...spec, Labels: { team: "a" } }));
  const before = await swarm.running(web, 4);
  await dialog().getByRole("button", { name: "Restart" }).click();
  await see("The spec was changed after the preview.");
  await confirm("Restart", "stops");
  await expect
    .poll(async () =>
      (await swarm.running(web, 4)).filter(({ ID }) => before.some((old) => old.ID === ID)),
    )
    .toEqual([]);
  expect((await swarm.service(web)).Spec.Labels).toEqual({ team: "a" });
});

test("an update shows its progress, and a rollback, its undo and an earlier version restore the spec", async () => {
  await open(`services/${web}`, "web");
  await swarm.updateService(web, (spec) => ({
    ...spec,
    UpdateConfig: { Parallelism: 1, Delay: 600e9 },
    TaskTemplate: {
      ...spec.TaskTemplate,
      ContainerSpec: { ...spec.TaskTemplate.ContainerSpec, Env: ["WORD=new"] },
    },
  }));
  await see("1 of 4 tasks are up to date");
  await button("Roll back").click();
  await confirm("Roll back", "WORD=new");
  expect(await environmentOf(web)).toEqual([`WORD=${MARKUP}`]);
  await button("Undo").click();
  await confirm("Restore", "WORD=new");
  expect(await environmentOf(web)).toEqual(["WORD=new"]);
  await page.getByRole("link", { name: "Versions" }).click();
  await button("Go back to version 1").click();
  await confirm("Go back", MARKUP);
  expect(await environmentOf(web)).toEqual([`WORD=${MARKUP}`]);
  await swarm.updateService(web, (spec) => ({
    ...spec,
    UpdateConfig: { Parallelism: 0, Monitor: 1e8 },
  }));
  await expect
    .poll(async () => (await swarm.service(web)).UpdateStatus?.State ?? "completed")
    .toBe("completed");
});

test("a drain has a preview, and its undo activates the node", async () => {
  const pinned = await createService("pinned", 1, "exec sleep 1000", {
    Placement: { Constraints: ["node.role==worker"] },
  });
  await swarm.running(pinned, 1);
  await open(`nodes/${await swarm.nodeIdOf(worker)}`, "worker-1");
  await button("Drain").click();
  await dialog().getByRole("row", { name: "pinned.1 would not fit" }).waitFor();
  await confirm("Drain", "stops");
  await button("Activate").waitFor();
  await button("Undo").click();
  await confirm("Activate", "Running tasks do not move");
  await swarm.running(pinned, 1);
  await (await swarm.api()).services.remove(pinned);
  await button("Close").click();
});

test("a terminal runs a command in a task on another node, and closes when the page is left", async () => {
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
  await open("", "Overview");
  await expect.poll(() => existsSync(`/proc/${pid}`)).toBe(false);
  await (await swarm.api()).services.remove(remote);
});

test("all pages pass the checks for accessibility, in dark and light, and fit a phone", async () => {
  await page.evaluate(axe.source);
  const [task] = await swarm.running(web, 4);
  const pages = [
    ["", "Overview", ".tile"],
    ["services", "Services", "td"],
    ["nodes", "Nodes", "td"],
    [`services/${web}`, "web", "td"],
    [`services/${web}/logs`, "web", ".source"],
    [`tasks/${task!.ID}`, "web.1", ".facts"],
    ["managers", "Managers", "canvas"],
    ["gossip", "Gossip", ".stats"],
  ] as const;
  const check =
    "axe.run({ preload: false }).then(({ violations }) => violations.map(({ id, nodes }) => id + ': ' + nodes[0].html))";
  for (const [colorScheme, width] of [
    ["dark", 360],
    ["light", 1280],
  ] as const) {
    // Without motion, no text is half transparent.
    await page.emulateMedia({ colorScheme, reducedMotion: "reduce" });
    await page.setViewportSize({ width, height: 720 });
    for (const [path, heading, content] of pages) {
      await open(path, heading);
      await page.locator(content).first().waitFor();
      if (path.endsWith("logs")) await page.getByLabel("Search the log").fill("> 10");
      expect(await page.evaluate(check), path).toEqual([]);
      expect(await page.evaluate("document.documentElement.scrollWidth"), path).toBe(width);
    }
  }
  await page.emulateMedia({ reducedMotion: "no-preference" });
});

test("the tasks of a killed worker move, and the gossip page lists the worker", async () => {
  const spread = await createService("spread", 8, "exec sleep 1000");
  await swarm.running(spread, 8);
  await open("", "Overview");
  await expect
    .poll(() => column("worker-1").locator(".tile.running", { hasText: "spread" }).count())
    .toBe(2);
  await page.evaluate(`{
    const { animate } = Element.prototype;
    window.moved = [];
    Element.prototype.animate = function (...args) { moved.push(this.textContent); return animate.apply(this, args); };
  }`);
  await swarm.kill(worker);
  await column("worker-1").getByText("down", { exact: true }).waitFor();
  await see(/spread\.\d moved from worker-1 to manager-\d/);
  await expect
    .poll(() => page.locator(".column.ready .tile.running", { hasText: "spread" }).count())
    .toBe(8);
  await expect
    .poll(() => page.evaluate("moved.filter((text) => text.startsWith('spread')).length"))
    .toBeGreaterThanOrEqual(2);
  await open("gossip", "Gossip");
  await page
    .getByRole("row", { name: /worker-1 manager-\d/ })
    .first()
    .waitFor();
});

test("a restarted manager is found again, and a program on its port does not get the token", async () => {
  const single = await startDashboardSwarm(1, 0);
  const other = await browser.newPage();
  const seen: IncomingHttpHeaders[] = [];
  const squatter = createServer(({ headers }, response) => {
    seen.push(headers);
    response.end(JSON.stringify({ proof: btoa("forged"), hasLeader: true }));
  });
  onTestFinished(async () => {
    await other.close();
    squatter.close();
    await single.stop();
  });
  const link = await single.managers[0]!.client.swarm.dashboardLink();
  const { port } = new URL(link);
  await other.goto(link);
  await other.getByText("live from manager-1").waitFor();
  await single.kill(single.managers[0]!);
  await other.getByText("No manager answers").waitFor();
  squatter.listen(Number(port), "127.0.0.1");
  await expect.poll(() => seen.length).toBeGreaterThan(2);
  expect(JSON.stringify(seen)).not.toContain(link.split("=")[1]);
  squatter.close().closeAllConnections();
  await single.startNode("manager-1", `--dashboard-addr=${port}`);
  await other.getByText("live from manager-1").waitFor();
});

test("when its manager is killed, the page continues at another one, and can change the swarm", async () => {
  await open("managers", "Managers");
  await swarm.kill(managers[0]!);
  await see(/live from manager-[23]/);
  await page.getByRole("row", { name: /manager-1 unreachable/ }).waitFor();
  await page.getByRole("row", { name: /manager-[23] leader/ }).waitFor();
  await open(`services/${web}`, "web");
  await button("Scale").click();
  await page.getByLabel("Replicas").fill("2");
  await confirm("Scale", "Mode.Replicated.Replicas");
  await see("2 of 2 running");
});

test("a new join token for managers ends the access", async () => {
  const api = await swarm.api();
  await api.swarm.update((spec) => spec, { rotateManagerToken: true });
  await see("This page needs its link");
});

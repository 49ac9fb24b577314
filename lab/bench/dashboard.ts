// How fast the dashboard opens and shows a change, in Chromium. With SCREENSHOTS=FOLDER it also
// takes the picture of the large swarm.
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import {
  type Browser,
  findBrowser,
  NO_BROWSER,
  type Page,
  startBrowser,
} from "@waggle/local-swarm/testing/browser";
import { processSpec, startDashboardSwarm, type TestSwarm } from "@waggle/local-swarm/testing";
import { type PartOptions, type Report, row, summary } from "./figures.ts";
import { startFleet } from "./orchestration/fleet-figures.ts";

/** Replicas in the small swarm. */
const SERVICES = { web: 8, api: 6, queue: 4, search: 3, cache: 3, db: 1 };
const SMALL = { nodes: 5, tasks: 25 };
const TIMEOUT_MS = 600_000;
/** Longer than the time between two measurements of the load. */
const SETTLE_MS = 7_000;

type Size = typeof SMALL;

interface Figures extends Size {
  readonly bytes: number;
  /** From the start of the navigation until all tasks are drawn. */
  readonly openedMs: number[];
  /** From sending a change of a node to the leader until it is drawn. */
  readonly shownMs: number[];
}

interface Stage {
  readonly swarm: TestSwarm;
  readonly browser: Browser;
  readonly link: string;
}

export function missingForDashboard(): string | undefined {
  return findBrowser() === undefined ? NO_BROWSER : undefined;
}

export async function measureDashboard({ rounds, isQuick, say }: PartOptions): Promise<Report> {
  const large = isQuick ? { nodes: 50, tasks: 500 } : { nodes: 500, tasks: 10_000 };
  await using swarm = await startDashboardSwarm(3, 2);
  await using browser = await startBrowser();
  const stage = { swarm, browser, link: await swarm.managers[1]!.client.swarm.dashboardLink() };
  await createServices(swarm);
  const all = [await measure(stage, SMALL, rounds)];
  say(`dashboard: starting ${large.nodes} nodes with ${large.tasks} tasks`);
  using _fleet = await startFleet(swarm, large.nodes - SMALL.nodes);
  for (const [name, replicas] of Object.entries(SERVICES)) {
    const mode = { Replicated: { Replicas: (replicas * large.tasks) / SMALL.tasks } };
    await swarm.updateService(name, (spec) => ({ ...spec, Mode: mode }));
  }
  all.push(await measure(stage, large, rounds));
  const folder = process.env["SCREENSHOTS"];
  if (folder !== undefined) await takePicture(stage, large, folder);
  return {
    rows: all.flatMap(({ nodes, tasks, bytes, openedMs, shownMs }) => [
      row(
        `dashboard, ${nodes} nodes, ${tasks} tasks: opened (${Math.round(bytes / 1000)} KB)`,
        openedMs,
      ),
      row(`dashboard, ${nodes} nodes, ${tasks} tasks: change shown`, shownMs),
    ]),
    json: {
      dashboard: all.map((each) => ({
        ...each,
        openedMs: summary(each.openedMs),
        shownMs: summary(each.shownMs),
      })),
    },
  };
}

async function createServices(swarm: TestSwarm): Promise<void> {
  const api = await swarm.api();
  for (const [name, replicas] of Object.entries(SERVICES)) {
    await api.services.create(processSpec(name, ["sleep", "3600"], { replicas }));
  }
}

/**
 * Code for the page. Resolves with `result` after the first frame in which the condition is true.
 */
function whenDrawn(condition: string, result: string): string {
  return `new Promise(function check(resolve) {
    requestAnimationFrame(() => (${condition}) ? setTimeout(() => resolve(${result})) : check(resolve));
  })`;
}

async function openPage(
  { browser, link }: Stage,
  { tasks }: Size,
): Promise<{ page: Page; openedMs: number }> {
  const page = await browser.newPage({ viewport: { width: 1440, height: 900 } });
  const isComplete = `document.getElementsByClassName("running").length >= ${tasks}`;
  await page.addInitScript(`window.opened = ${whenDrawn(isComplete, "performance.now()")}`);
  await page.goto(`${link}/tasks`);
  const opened = await page.waitForFunction("opened", undefined, { timeout: TIMEOUT_MS });
  return { page, openedMs: Number(await opened.jsonValue()) };
}

async function measure(stage: Stage, size: Size, rounds: number): Promise<Figures> {
  // The first page waits until all tasks run.
  const { page } = await openPage(stage, size);
  const sizes =
    "performance.getEntries().filter(({ name }) => !name.includes('/api/')).map((each) => each.decodedBodySize ?? 0)";
  const bytes = (await page.evaluate<number[]>(sizes)).reduce((sum, each) => sum + each);
  const leader = await stage.swarm.leader();
  const id = await stage.swarm.nodeIdOf(leader);
  const shownMs: number[] = [];
  for (let round = 0; round < 2 * rounds; round++) {
    const availability = round % 2 === 0 ? "pause" : "active";
    const isShown = `document.getElementById("${id}").matches(".pause") === ${availability === "pause"}`;
    await page.evaluate(`void (window.shown = ${whenDrawn(isShown, "Date.now()")})`);
    let sentAtMs = 0;
    await leader.client.nodes.update(id, (spec) => {
      sentAtMs = Date.now();
      return { ...spec, Availability: availability };
    });
    shownMs.push((await page.evaluate<number>("shown")) - sentAtMs);
  }
  await page.close();
  const openedMs: number[] = [];
  for (let round = 0; round < rounds; round++) {
    const opened = await openPage(stage, size);
    openedMs.push(opened.openedMs);
    await opened.page.close();
  }
  return { ...size, bytes, openedMs, shownMs };
}

async function takePicture(stage: Stage, size: Size, folder: string): Promise<void> {
  const { page } = await openPage(stage, size);
  await stage.swarm.kill(stage.swarm.workers[1]!);
  await page.getByText("moved from").first().waitFor({ timeout: TIMEOUT_MS });
  await page.emulateMedia({ colorScheme: "dark" });
  await page.setViewportSize({ width: 1920, height: 1180 });
  await sleep(SETTLE_MS);
  await page.screenshot({ path: join(folder, `dashboard-${size.nodes}-nodes.png`) });
  await page.close();
}

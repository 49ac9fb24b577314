import { setTimeout as sleep } from "node:timers/promises";
import { HostSwarm, waitUntil } from "@waggle/local-swarm/testing";
import { loadTestImage, missingForHosts } from "@waggle/test-hosts";
import { installNode } from "./built-node.ts";
import { median, megabytesOf, type PartOptions, type Report, seconds, textRow } from "./figures.ts";

const TASKS = 6;
/** A line as the Engine stores it. */
const RECORD_BYTES = 190;
const LAST_LINE = "error: connection refused by db, THE CAUSE";
const TEXTS = ["connection refused", "error", "THE CAUSE"];
const TIMEOUT_MS = 600_000;

export function missingForLogs(): string | undefined {
  return missingForHosts({ engines: true });
}

/**
 * Searches the logs of running containers on three nodes, and then the kept ones, beside `grep` on
 * the same files.
 */
export async function measureLogs({
  rounds,
  megabytes,
  isQuick,
  say,
}: PartOptions): Promise<Report> {
  await using swarm = await HostSwarm.create({ managers: 1, workers: 2, program: installNode });
  const image = await loadTestImage(swarm.hosts.all);
  await swarm.start();
  const lines = Math.ceil(((megabytes ?? (isQuick ? 100 : 1_000)) * 1e6) / RECORD_BYTES / TASKS);
  say(`${TASKS} containers write ${lines} lines each`);
  const format = String.raw`10.0.%d.7 - \"GET /api/orders/%d HTTP/1.1\" 200 request served from cache in %d ms for customer-%d trace=%x\n`;
  const script = `busybox awk 'BEGIN { for (i = 0; i < ${lines}; i++) printf "${format}", i % 255, i * 79, i % 97, i % 1000, i * 1913 }'; echo '${LAST_LINE}'; exec sleep 9999`;
  await swarm.docker([
    "service",
    "create",
    "--detach",
    "--init",
    "--name=noisy",
    `--replicas=${TASKS}`,
    image,
    "sh",
    "-c",
    script,
  ]);
  const hasAll = async () => (
    await sleep(2_000),
    (await search(swarm, LAST_LINE)) === TASKS || undefined
  );
  await waitUntil("the last lines", hasAll, { timeoutMs: TIMEOUT_MS });

  const containers = () =>
    Promise.all(
      swarm.hosts.all.map(async (host) => (await host.docker(["ps", "-aq"])).match(/\w+/g) ?? []),
    );
  const ids = await containers();
  const paths = await Promise.all(
    swarm.hosts.all.map((host, at) =>
      host.docker(["inspect", "--format={{.LogPath}}", ...ids[at]!]),
    ),
  );
  const running = await compare(
    swarm,
    "running",
    paths.map((each) => each.replaceAll("\n", " ")),
    rounds,
  );
  const removal = await withPings(swarm, async () => {
    await swarm.docker(["service", "rm", "noisy"]);
    await waitUntil(
      "the removal",
      async () => (await containers()).flat().length === 0 || undefined,
    );
  });
  const kept = await compare(
    swarm,
    "kept",
    swarm.machines.map(({ node }) => `${node.dataDirectory}/kept-logs/*`),
    rounds,
  );
  const removalRow = textRow(
    "logs, removal of the service",
    `${seconds(removal.ms)}; slowest answer of a node ${removal.slowestMs.toFixed()} ms`,
  );
  return {
    rows: [...running.rows, removalRow, ...kept.rows],
    json: { logs: { running: running.json, removal, kept: kept.json } },
  };
}

async function search({ machines }: HostSwarm, grep: string): Promise<number> {
  let lines = 0;
  for await (const entry of machines[0]!.node.client.logs.search({ names: ["noisy"], grep })) {
    if ("text" in entry) lines += 1;
  }
  return lines;
}

/**
 * `grep` runs on all hosts at once. Its time is taken there, so it does not include entering the
 * host.
 */
async function compare(
  swarm: HostSwarm,
  kind: string,
  files: readonly string[],
  rounds: number,
): Promise<Report> {
  const onHosts = (script: (paths: string) => string) =>
    Promise.all(
      swarm.hosts.all.map(async (host, at) =>
        Number(await host.run(["bash", "-c", script(files[at]!)])),
      ),
    );
  const bytes = (await onHosts((paths) => `cat ${paths} | wc -c`)).reduce((a, b) => a + b);
  const searchAll = async (text: string): Promise<void> => {
    if ((await search(swarm, text)) !== TASKS) throw new Error(`lines with "${text}" are missing`);
  };
  const times = [];
  for (const text of TEXTS) {
    const [ours, greps]: [number[], number[]] = [[], []];
    for (let round = 0; round < rounds; round++) {
      ours.push(await timeOf(() => searchAll(text)));
      const each = await onHosts(
        (paths) => `TIMEFORMAT=%R; { time found=$(grep -F '${text}' ${paths}); } 2>&1`,
      );
      greps.push(1_000 * Math.max(...each));
    }
    times.push({ text, searchMs: median(ours), grepMs: median(greps) });
  }
  const { slowestMs } = await withPings(swarm, () => Promise.all(TEXTS.map(searchAll)));
  const rows = [
    ...times.map(({ text, searchMs, grepMs }) =>
      textRow(
        `${kind} logs, "${text}"`,
        `${seconds(searchMs)}, grep ${seconds(grepMs)}, in ${megabytesOf(bytes)}`,
      ),
    ),
    textRow(
      `${kind} logs, three searches at once`,
      `slowest answer of a node ${slowestMs.toFixed()} ms`,
    ),
  ];
  return { rows, json: { bytes, times, slowestMs } };
}

/**
 * Asks each node again and again during `work`. A stall of its event loop shows as a slow answer.
 */
async function withPings({ machines }: HostSwarm, work: () => Promise<unknown>) {
  // The first request is slow for other reasons than `work`.
  for (const { node } of machines) await node.client.tasks.listLocal();
  const state = { isOver: false, slowestMs: 0 };
  const pings = machines.map(async ({ node }) => {
    while (!state.isOver) {
      const ms = await timeOf(() => node.client.tasks.listLocal({ name: "none" }));
      state.slowestMs = Math.max(state.slowestMs, ms);
      await sleep(5);
    }
  });
  const ms = await timeOf(work).finally(() => (state.isOver = true));
  await Promise.all(pings);
  return { ms, slowestMs: state.slowestMs };
}

async function timeOf(work: () => Promise<unknown>): Promise<number> {
  const startMs = performance.now();
  await work();
  return performance.now() - startMs;
}

// Following the logs of a large service while its nodes fail.
import { setMaxListeners } from "node:events";
import { expect, onTestFinished, test } from "vitest";
import { replicas, type Scenario, startScenario } from "../simulation/scenario.ts";

const WORKERS = 5;
const REPLICAS = 200;

/** Follows all tasks through the manager. Each task prints numbered lines. */
function follow(run: Scenario, { tail }: { readonly tail?: number } = {}) {
  const over = new AbortController();
  setMaxListeners(0, over.signal);
  onTestFinished(() => over.abort());
  const readers = run.tasks().map((task) => {
    const host = run.swarm.hosts.find(({ nodeId }) => nodeId === task.nodeId)!;
    const reader = { task, host, printed: [] as string[], read: [] as string[], isMissing: false };
    const log = run.host(1).logs.taskLogs(task, {
      ...{ stdout: true, stderr: true, follow: true, tail, sinceMs: undefined },
      signal: over.signal,
      waitsForNode: true,
      onInterruption: (error) => (reader.isMissing = error !== undefined),
    });
    const collect = async (): Promise<void> => {
      for await (const lines of log) {
        reader.read.push(...[lines].flat().map(({ text }) => Buffer.from(text).toString()));
      }
    };
    collect().catch((error: unknown) => reader.read.push(String(error)));
    return reader;
  });
  const namesOf = (list: typeof readers) =>
    [...new Set(list.map(({ host }) => host.number))].sort();
  return {
    print: (): void => {
      for (const { task, host, printed } of readers) {
        host.tasks.output.print(task.id, String(printed.length));
        printed.push(String(printed.length));
      }
    },
    /** The hosts whose lines differ from what was printed, and those reported as missing. */
    status: () => ({
      differing: namesOf(readers.filter(({ read, printed }) => read.join() !== printed.join())),
      reported: namesOf(readers.filter(({ isMissing }) => isMissing)),
    }),
  };
}

async function startService(): Promise<Scenario> {
  const run = await startScenario(1, WORKERS);
  expect(await run.serve(replicas(REPLICAS), ["node.role==worker"])).toHaveLength(REPLICAS);
  return run;
}

test("following logs names unreachable nodes, shows the others, and adds their lines later", async () => {
  const run = await startService();
  run.cutOff(2);
  run.host(3).crash("process");
  const logs = follow(run);
  logs.print();
  await run.advance(1_000);
  expect(logs.status().differing).toEqual([2, 3]);
  await run.advance(3_000);
  expect(logs.status()).toEqual({ differing: [2, 3], reported: [2, 3] });
  logs.print();
  await run.start(3);
  run.swarm.network.heal();
  await run.advance(8_000);
  expect(logs.status()).toEqual({ differing: [], reported: [] });
});

test("a node that is cut off until it is down loses and repeats no line", async () => {
  const run = await startService();
  const logs = follow(run, { tail: 0 });
  await run.advance(2_000);
  run.cutOff(4);
  logs.print();
  await run.timeUntil(() => run.node(4).status.state === "down");
  logs.print();
  await run.advance(2_000);
  expect(logs.status()).toEqual({ differing: [4], reported: [4] });
  run.swarm.network.heal();
  await run.timeUntil(() => run.node(4).status.state === "ready");
  await run.advance(6_000);
  expect(logs.status()).toEqual({ differing: [], reported: [] });
});

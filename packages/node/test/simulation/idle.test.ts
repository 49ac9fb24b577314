// What an idle worker does in a minute. Each wake-up and call costs CPU time on every machine of
// every swarm, for ever. Before you raise a number here, try an event, or the node's `ticks`: see
// "Idle nodes" in decision 24.
import { expect, test } from "vitest";
import type { SimulatedHost, SimulatedSwarm } from "../../src/testing/index.ts";
import { startScenario } from "./scenario.ts";

const MINUTES = 2;

/** Counts what the node of a host does from its next start on. */
function countWork({ network }: SimulatedSwarm, worker: SimulatedHost) {
  const counts = { timers: 0, datagrams: 0, frames: 0, interfaces: 0, disks: 0, otherCalls: 0 };
  const counted =
    <Args extends unknown[], Result>(kind: keyof typeof counts, call: (...args: Args) => Result) =>
    (...args: Args): Result => {
      counts[kind] += 1;
      return call(...args);
    };
  const open = worker.disk.open.bind(worker.disk);
  worker.disk.open = (...args) => {
    const disk = open(...args);
    const meter = disk.meter!;
    meter.disks = counted("disks", meter.disks.bind(meter));
    return disk;
  };
  const portOf = network.portOf.bind(network);
  network.portOf = (host, process) => {
    const port = portOf(host, process);
    if (host !== worker) return port;
    const { setTimer } = process.clock;
    Object.assign(process.clock, {
      setTimer: (delayMs: number, call: () => void) => setTimer(delayMs, counted("timers", call)),
    });
    process.call = counted("otherCalls", process.call.bind(process));
    return {
      ...port,
      addresses: counted("interfaces", () => port.addresses()),
      createTransports: (options) => {
        const { plain, tls } = port.createTransports(options);
        const bind: typeof plain.bind = ({ address, onDatagram }) =>
          plain.bind({ address, onDatagram: counted("datagrams", onDatagram) });
        return { plain: { ...plain, bind }, tls };
      },
    };
  };
  network.onFrame = (frame) => {
    if (frame.toNodeId === worker.nodeId) counts.frames += 1;
  };
  return counts;
}

test.each([
  { nodes: 3, timers: 102, datagrams: 138, frames: 12, interfaces: 12, disks: 4, otherCalls: 0 },
  { nodes: 56, timers: 32, datagrams: 52, frames: 12, interfaces: 6, disks: 3, otherCalls: 0 },
])("a worker with a task is idle among $nodes nodes", async ({ nodes, ...budget }) => {
  const run = await startScenario(1, nodes - 2, 1);
  const worker = run.swarm.addHost();
  const counts = countWork(run.swarm, worker);
  await run.settle(run.swarm.join(worker, "worker"));
  expect(await run.serve({}, [`node.hostname==${worker.name}`])).toHaveLength(1);
  const before = { ...counts };
  await run.advance(MINUTES * 60_000);
  for (const kind of Object.keys(counts) as (keyof typeof counts)[]) {
    const perMinute = (counts[kind] - before[kind]) / MINUTES;
    expect.soft(perMinute, kind).toBeLessThanOrEqual(budget[kind]);
    // A budget with much slack would hide new work.
    expect.soft(perMinute, kind).toBeGreaterThanOrEqual(0.8 * budget[kind]);
  }
});

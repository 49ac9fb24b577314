// Readiness by gossip. Host 1 is the only manager, and the service has one task on each other host.
import { DEFAULT_UPDATE_CONFIG, defaultTaskSpec, type RestartPolicy } from "@waggle/swarm-state";
import { expect, onTestFinished, test, vi } from "vitest";
import { NoticePublisher } from "../../src/task-networks/readiness/notice-publisher.ts";
import { replicas, type Scenario, startScenario } from "../simulation/scenario.ts";

const WORKERS = [2, 3, 4];
const ALONE_MS = 15_000;

async function startServing(
  restart: Partial<RestartPolicy> = { condition: "none" },
): Promise<Scenario> {
  const run = await startScenario(1, WORKERS.length);
  const plain = defaultTaskSpec({ image: "nginx" });
  const placement = { ...plain.placement, constraints: ["node.role==worker"] };
  const port = { name: "", protocol: "tcp", targetPort: 80, publishMode: "ingress" } as const;
  await run.serve({
    task: { ...plain, placement, restart: { ...plain.restart, ...restart } },
    ...replicas(WORKERS.length),
    endpoint: { mode: "vip", ports: [{ ...port, publishedPort: 8080 }] },
  });
  expectServing(run, WORKERS);
  return run;
}

/** The hosts whose tasks get connections from this host. */
function servingFor(run: Scenario, number: number): number[] {
  const { tables, ip } = run.host(number);
  return [...tables.members.values()]
    .filter(
      ({ ready, serviceId, host = ip }) =>
        ready && serviceId !== undefined && !tables.lostHosts.has(host),
    )
    .map(({ host = ip }) => run.swarm.hosts.find((each) => each.ip === host)!.number)
    .sort();
}

function expectServing(run: Scenario, serving: number[], on = WORKERS): void {
  expect(on.map((number) => servingFor(run, number))).toEqual(on.map(() => serving));
}

/** Checks it every 10 ms. */
async function expectNever(
  run: Scenario,
  target: number,
  { on, ms }: { on: number[]; ms: number },
) {
  for (let passedMs = 0; passedMs < ms; passedMs += 10) {
    expect(on.flatMap((number) => servingFor(run, number))).not.toContain(target);
    await run.advance(10);
  }
}

function killTask(run: Scenario, number: number): void {
  const { tasks } = run.host(number);
  tasks.kill(tasks.running()[0]!);
}

test("with managers, starts and rolling updates cause no notice", async () => {
  const received = vi.spyOn(NoticePublisher.prototype, "recordSender");
  onTestFinished(() => received.mockRestore());
  const run = await startServing();
  const { serviceId: id } = run.tasks()[0]!;
  for (const order of ["stop-first", "start-first"] as const) {
    const before = run.processes();
    const { version, spec: old } = run.host(1).manager!.store.view().get("service", id)!;
    const task = { ...old.task, forceUpdate: old.task.forceUpdate + 1 };
    const update = { ...DEFAULT_UPDATE_CONFIG, parallelism: 3, order };
    const spec = { ...old, ...replicas(6), task, update };
    await run.settle(run.control.updateService({ id, version, spec }));
    await run.advance(30_000);
    expect(run.processes().filter((each) => !before.includes(each))).toHaveLength(6);
  }
  expect(received).not.toHaveBeenCalled();

  run.host(1).crash("power");
  killTask(run, 2);
  await run.advance(1_000);
  expect(received).toHaveBeenCalled();
});

test("without managers, a task that dies gets no traffic after 0.1 s, and gets it again when it is restarted", async () => {
  const run = await startServing({ delayMs: 2_000 });
  run.host(1).crash("power");
  killTask(run, 2);
  await run.advance(100);
  expectServing(run, [3, 4]);
  await run.timeUntil(() => run.host(2).tasks.running().length === 1);
  await run.advance(500);
  expectServing(run, WORKERS);
  await run.start(1);
  await run.advance(ALONE_MS);
  expectServing(run, WORKERS, [1, ...WORKERS]);
});

test("a dead task gets no traffic while its node is suspected or restarts, or from a node that restarts", async () => {
  const run = await startServing();
  run.host(1).crash("power");
  killTask(run, 2);
  await run.advance(ALONE_MS);
  run.host(2).freeze(2_500);
  await expectNever(run, 2, { on: WORKERS, ms: 4_000 });
  for (const number of [2, 3]) {
    run.kill(number);
    await run.advance(1_000);
    void run.host(number).start();
    await expectNever(run, 2, { on: WORKERS, ms: 4_000 });
  }
  expectServing(run, [3, 4]);
});

test.each([0, 300_000])(
  "a node that is stopped %i ms after the managers keeps its traffic for a minute",
  async (delayMs) => {
    const run = await startServing();
    run.host(1).crash("power");
    await run.advance(delayMs);
    void run.host(2).stop();
    await run.advance(55_000);
    expectServing(run, WORKERS, [3, 4]);
    await run.advance(20_000);
    expectServing(run, [3, 4], [3, 4]);
  },
);

test.each([0, 300_000])(
  "a node that stops its tasks %i ms after the managers gets no more traffic",
  async (delayMs) => {
    const run = await startServing();
    run.host(1).crash("power");
    await run.advance(delayMs);
    await run.swarm.settle(run.host(2).stop({ stopTasks: true }));
    await expectNever(run, 2, { on: [3, 4], ms: 6_000 });
    expect(run.host(3).tables.lostHosts.has(run.host(2).ip)).toBe(delayMs > 0);
  },
);

test("the tasks of a host that reboots get no traffic when it is alive again", async () => {
  const run = await startServing();
  run.host(1).crash("power");
  run.host(2).crash("power");
  await run.advance(ALONE_MS);
  void run.host(2).start();
  await expectNever(run, 2, { on: [3, 4], ms: 5_000 });
  expect(run.host(3).tables.lostHosts).not.toContain(run.host(2).ip);
  expectServing(run, [3, 4], [3, 4]);
});

test("after the others have forgotten it, a node finds them again, and sends nothing to a dead host", async () => {
  const run = await startServing();
  for (const number of [1, 2]) run.host(number).crash("power");
  run.kill(3);
  await run.advance(700_000);
  await run.start(3);
  await run.advance(3_000);
  expectServing(run, [3, 4], [3, 4]);
});

test("a task that becomes ready after the managers were lost gets traffic", async () => {
  const run = await startServing({ delayMs: 0 });
  run.host(2).tasks.stopEngine("freeze", 3_000);
  killTask(run, 2);
  await run.advance(2_000);
  run.host(1).crash("power");
  expectServing(run, [3, 4]);
  await run.advance(ALONE_MS);
  expectServing(run, WORKERS);
});

test("a task that the state has ended gets no traffic, although its node restarts it", async () => {
  const run = await startServing({ delayMs: 0 });
  run.swarm.network.cut(run.host(1), run.host(2));
  run.swarm.network.cut(run.host(2), run.host(1));
  killTask(run, 2);
  await run.advance(100);
  await run.changeNode(2, { availability: "drain" });
  await expectNever(run, 2, { on: [1, 3, 4], ms: ALONE_MS });
  expect(run.host(2).tasks.running()).toHaveLength(1);
});

test("a node that loses all datagrams for a while learns of a dead task afterwards", async () => {
  const run = await startServing();
  run.host(1).crash("power");
  for (const from of [2, 3]) run.swarm.network.lose(run.host(from), run.host(4), 1);
  killTask(run, 2);
  await run.advance(2_000);
  run.swarm.network.heal();
  await run.advance(20_000);
  expectServing(run, [3, 4]);
});

// @module-tag docker
import {
  createDocker,
  type Docker,
  lines,
  type LocalNode,
  startCommand,
  startSwarm,
  swarmNodeProgram,
  type TestSwarm,
  waitUntil,
} from "@waggle/local-swarm/testing";
import { afterAll, beforeAll, expect, test } from "vitest";

const FORMAT = ["--format", "{{.TimeNano}} {{.Type}} {{.Action}} {{json .Actor.Attributes}}"];
const SWARM = ["--filter", "scope=swarm"];

let swarm: TestSwarm;

beforeAll(async () => {
  swarm = await startSwarm({ managers: 3, workers: 0 });
});

afterAll(() => swarm.stop());

function docker({ socketPath }: LocalNode): Docker {
  return createDocker({ directory: swarm.directory, socketPath, input: "content" });
}

/** Nanoseconds as `--since` and `--until` take them. */
function seconds(timeNano: bigint): string {
  return String(timeNano).replace(/\d{9}$/, ".$&");
}

function timeOf(line: string | undefined): bigint {
  return BigInt(line!.split(" ")[0]!);
}

test("docker events and swarm-node events show secrets, configs and networks", async () => {
  const manager = swarm.managers[1]!;
  for (const args of [
    ["secret", "create", "key", "-"],
    ["config", "create", "conf", "-"],
    ["network", "create", "-d", "overlay", "net"],
    ["secret", "rm", "key"],
  ]) {
    await docker(manager).run(...args);
  }
  const names = ["key", "conf", "net"].flatMap((name) => ["--filter", `secret=${name}`]);
  const args = [
    "events",
    "--since",
    "10m",
    "--until",
    String(Date.now() / 1_000 + 0.1).slice(0, 14),
    ...SWARM,
    ...names,
  ];
  const [program, ...first] = swarmNodeProgram();
  const own = await startCommand(program, [...first, ...args, "--socket", manager.socketPath])
    .result;
  const withoutTimes = (text: string) =>
    lines(text).map((line) => line.replace(/^\S+ (\w+ \w+) \w+/, "$1"));
  const expected = [
    "secret create (name=key)",
    "config create (name=conf)",
    "network create (name=net)",
    "secret remove (name=key)",
  ];
  expect(withoutTimes(await docker(manager).run(...args))).toEqual(expected);
  expect(withoutTimes(own.stdout)).toEqual(expected);
});

test("each manager reports on all managers, and on the load of all nodes", async () => {
  const { Leader, Managers } = await waitUntil("three reports", async () => {
    const found = await swarm.managers[2]!.client.swarm.managers();
    return found.Managers.filter(({ Raft }) => Raft?.Terms.at(-1)?.Leader === found.Leader)
      .length === 3
      ? found
      : undefined;
  });
  expect(Managers.map(({ Hostname }) => Hostname).sort()).toEqual([
    "manager-1",
    "manager-2",
    "manager-3",
  ]);
  expect(Managers.map(({ NodeID }) => NodeID)).toContain(Leader);
  for (const { Raft } of Managers) {
    expect(Raft!.Latency.Apply.Max.some((ms) => ms !== null)).toBe(true);
  }
  const loads = await waitUntil("three loads", async () => {
    const { Nodes } = await swarm.managers[2]!.client.swarm.load();
    return Nodes.length === 3 ? Nodes : undefined;
  });
  for (const load of loads) expect(load.MemoryUsedBytes).toBeLessThan(load.MemoryTotalBytes);
});

test("a client of a killed leader resumes on another manager without a gap or duplicate", async () => {
  const leader = await swarm.leader();
  const [second, third] = swarm.managers.filter((manager) => manager !== leader) as [
    LocalNode,
    LocalNode,
  ];
  const before = docker(leader).start("events", "--since", "1", ...SWARM, ...FORMAT);
  const id = await swarm.createService("web", 3);
  await waitUntil("a task", () =>
    before.output().includes('"state.new":"running"') ? true : undefined,
  );
  await swarm.kill(leader);
  const seen = lines((await before.result).stdout);
  await waitUntil("a node that is down", async () =>
    (await swarm.listNodes()).find((node) => node.Status.State === "down"),
  );
  await swarm.running(id, 3);
  await docker(second).run("service", "rm", "web");
  const after = docker(second).start(
    "events",
    "--since",
    seconds(timeOf(seen.at(-1)) + 1n),
    ...SWARM,
    ...FORMAT,
  );
  await waitUntil("the removal", () =>
    /service remove.*\n/.test(after.output()) ? true : undefined,
  );
  after.process.kill();
  // The last line is empty, or was cut off.
  seen.push(...(await after.result).stdout.split("\n").slice(0, -1));
  const whole = [
    "events",
    "--since",
    "1",
    "--until",
    seconds(timeOf(seen.at(-1))),
    ...SWARM,
    ...FORMAT,
  ];
  expect(lines(await docker(third).run(...whole))).toEqual(seen);
  expect(seen).toContainEqual(expect.stringMatching(/node update .*"state.new":"down"/));
  expect(seen).not.toContainEqual(expect.stringContaining("swarm gap"));

  const { Managers } = await second.client.swarm.managers();
  expect(Managers.find(({ Hostname }) => Hostname === leader.name)).toMatchObject({ Raft: null });
  const death = await waitUntil("a death", async () =>
    (await second.client.swarm.gossip()).Suspicions.find(
      ({ Node, Outcome }) => Node.Hostname === leader.name && Outcome === "failed",
    ),
  );
  expect([second.name, third.name]).toContain(death.DeclaredBy?.Hostname);

  await leader.start();
  expect(lines(await docker(leader).run(...whole))).toEqual(seen);
});

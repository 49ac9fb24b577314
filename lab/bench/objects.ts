import { type ChildProcess, fork } from "node:child_process";
import { once } from "node:events";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { freePorts, stopAll } from "../../packages/raft/benchmarks/clusters/etcd.ts";
import { temporaryFolder } from "../support/temporary-folder.ts";
import { type PartOptions, type Report, seconds, textRow } from "./figures.ts";
import type { Commands } from "./objects/member.ts";

const REST_MS = 3_000;

/**
 * Measures elections and stalls of the event loop in a replicated store of 1,000,000 objects under
 * light writes: while all three members take a snapshot, and while a fourth catches up.
 */
export async function measureObjects({ isQuick, say }: PartOptions): Promise<Report> {
  const objects = isQuick ? 10_000 : 1_000_000;
  await using opened = new AsyncDisposableStack();
  const members = await startMembers(opened, 4);
  const [first, newcomer] = [members[0]!, members[3]!];
  const snapshot = () => Promise.all(members.slice(0, 3).map((each) => call(each, "snapshot")));

  say(`objects: writing ${objects}`);
  await call(first, "fill", objects);
  await call(first, "snapshot");
  say("objects: adding two members");
  for (const id of [2, 3]) await call(first, "add", id);
  await Promise.all(members.slice(1, 3).map((each) => call(each, "read")));
  say("objects: measuring");
  await call(first, "write", objects);
  const phases = {
    writes: await measurePhase(members, () => sleep(REST_MS)),
    snapshot: await measurePhase(members, snapshot),
    "catch-up": await measurePhase(members, async () => {
      await call(first, "add", 4);
      await call(newcomer, "read");
    }),
  };
  const rows = Object.entries(phases).map(([name, { tookMs, elections, stalls }]) => {
    const whole = stalls.map(({ stallMs }) => Math.round(stallMs)).join(", ");
    const own = stalls.map(({ stallWithoutGcMs }) => Math.round(stallWithoutGcMs)).join(", ");
    const cpu = stalls.map(({ stallCpuMs }) => Math.round(stallCpuMs)).join(", ");
    const text = `${elections} elections; longest stalls ${whole} ms, without GC ${own} ms, as CPU time ${cpu} ms`;
    return textRow(`${objects} objects, ${name}`, `${seconds(tookMs)}, ${text}`);
  });
  return { rows, json: { objects: phases } };
}

/** Measures the CPU time of three members that hold no leases, and then 10,000 of 10 s. */
export async function measureLeases({ isQuick }: PartOptions): Promise<Report> {
  await using opened = new AsyncDisposableStack();
  const members = await startMembers(opened, 3);
  for (const id of [2, 3]) await call(members[0]!, "add", id);
  const rows = [];
  for (const count of [0, 10_000]) {
    await call(members[1]!, "grant", count);
    await sleep(REST_MS);
    const loads = await Promise.all(
      members.map((each) => call(each, "load", isQuick ? 500 : 20_000)),
    );
    const { leases, entriesPerSecond } = loads[0]!;
    const cpu = loads.map(({ cpuPercent }) => cpuPercent.toFixed(1)).join(", ");
    rows.push(textRow(`${leases} leases`, `${cpu}% of a core, ${entriesPerSecond} entries/s`));
  }
  return { rows, json: {} };
}

async function startMembers(opened: AsyncDisposableStack, count: number): Promise<ChildProcess[]> {
  const folder = await temporaryFolder(opened);
  const ports = (await freePorts(count)).map(String);
  const program = join(import.meta.dirname, "objects/member.ts");
  const ids = ports.map((_, at) => String(at + 1));
  const members = ids.map((id) => fork(program, [join(folder, id), id, ...ports]));
  opened.defer(() => stopAll(members));
  await Promise.all(members.map(nextMessage));
  return members;
}

async function measurePhase(members: readonly ChildProcess[], run: () => Promise<unknown>) {
  const figures = () => Promise.all(members.map((member) => call(member, "figures")));
  const before = await figures();
  const startedMs = performance.now();
  await run();
  const tookMs = performance.now() - startedMs;
  // Includes what follows, such as the deletion of the log.
  await sleep(500);
  const stalls = await figures();
  return { tookMs, elections: stalls[0]!.term - before[0]!.term, stalls };
}

async function call<N extends keyof Commands>(member: ChildProcess, name: N, argument = 0) {
  member.send([name, argument]);
  const [message] = await nextMessage(member);
  return (message as { result: Awaited<ReturnType<Commands[N]>> }).result;
}

function nextMessage(member: ChildProcess): Promise<unknown[]> {
  const exited = new AbortController();
  const abort = () => exited.abort(new Error("a member has exited"));
  member.once("exit", abort);
  return once(member, "message", { signal: exited.signal }).finally(() =>
    member.off("exit", abort),
  );
}

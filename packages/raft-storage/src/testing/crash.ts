import { createFaultVfs, type FaultVfs, type VfsFault, type VfsOperation } from "./fault-vfs.ts";
import type { RaftStore } from "../store.ts";
import type { Vfs } from "../file/vfs/vfs.ts";
import { assert } from "../internal/assert.ts";
import { entryAt, assertRejects } from "./case.ts";
import {
  type CrashStep,
  emptyModel,
  fixedSteps,
  matches,
  modelsOf,
  randomSteps,
  type StoreModel,
} from "./crash-steps.ts";
import { randomOf } from "./seeded.ts";

/** How the cases access a store that uses a {@link Vfs}. */
export interface CrashSubject {
  /**
   * Opens the store with the content of the file system. It must not depend on time, and segments
   * should be small.
   */
  open(vfs: Vfs): Promise<RaftStore>;
}

/** One kind of failure of disk or power. */
export interface CrashCase {
  readonly name: string;
  /** Rejects if the store loses durable data, or does not report the failure. */
  run(subject: CrashSubject): Promise<void>;
}

interface Outcome {
  /** Number of started steps. */
  begun: number;
  /** Number of steps that are certainly durable. */
  durable: number;
}

const CONCURRENT_STEPS = 7;

/** Runs the steps until one fails. Starts the first `atOnce` steps concurrently. */
async function runSteps(
  subject: CrashSubject,
  vfs: FaultVfs,
  plan: { readonly steps: readonly CrashStep[]; readonly atOnce: number },
): Promise<Outcome> {
  const outcome = { begun: 0, durable: 0 };
  const store = await subject.open(vfs).catch(() => undefined);
  if (store === undefined) return outcome;
  const one = async (step: CrashStep, at: number): Promise<void> => {
    outcome.begun = Math.max(outcome.begun, at + 1);
    await step.run(store);
    if (step.durable) outcome.durable = Math.max(outcome.durable, at + 1);
  };
  await Promise.allSettled(plan.steps.slice(0, plan.atOnce).map(one));
  try {
    for (const [at, step] of plan.steps.entries()) if (at >= plan.atOnce) await one(step, at);
    await store.close();
  } catch {
    await store.close().catch(() => undefined);
  }
  return outcome;
}

/** Opens a store after a crash. Resolves to the allowed model that matches its content. */
async function verifyRecovery(
  subject: CrashSubject,
  vfs: FaultVfs,
  expected: { readonly models: readonly StoreModel[]; readonly outcome: Outcome },
): Promise<StoreModel> {
  const { models, outcome } = expected;
  const store = await subject.open(vfs);
  try {
    for (let at = outcome.begun; at >= outcome.durable; at -= 1) {
      const model = models[at];
      if (model !== undefined && (await matches(store, model))) return model;
    }
  } finally {
    await store.close();
  }
  const message = `durable ${outcome.durable}, begun ${outcome.begun}`;
  assert(false, `the store holds none of the states that it may: ${message}`);
}

async function verifyStillWritable(subject: CrashSubject, vfs: FaultVfs): Promise<void> {
  const store = await subject.open(vfs);
  const { entries, snapshot } = store.initial();
  const last = entries.at(-1)?.index ?? snapshot?.index ?? 0;
  await store.append({ entries: [entryAt(last + 1, 9)], sync: true });
  await store.close();
  const again = await subject.open(vfs);
  assert(again.initial().entries.at(-1)?.term === 9, "what is appended after a crash stays");
  await again.close();
}

function crashAt(
  point: number,
): (_: VfsOperation, __: string, count: number) => VfsFault | undefined {
  return (_, __, count) => (count === point ? "crash" : undefined);
}

async function countOperations(subject: CrashSubject, atOnce: number): Promise<number> {
  const probe = createFaultVfs({ random: randomOf(0) });
  const outcome = await runSteps(subject, probe, { steps: fixedSteps, atOnce });
  assert(outcome.durable === fixedSteps.length, "without faults every step must succeed");
  return probe.operationCount;
}

async function crashAtEveryPoint(subject: CrashSubject, atOnce: number): Promise<void> {
  const models = modelsOf(fixedSteps);
  const points = await countOperations(subject, atOnce);
  for (let point = 1; point <= points; point += 1) {
    for (const seed of [1, 2]) {
      const random = randomOf(seed * 1_000 + point);
      const sectorBytes = seed % 2 === 0 ? 4_096 : 512;
      const names = (seed + point) % 2 === 0 ? "any" : "in-order";
      const vfs = createFaultVfs({ random, sectorBytes, names, fault: crashAt(point) });
      const outcome = await runSteps(subject, vfs, { steps: fixedSteps, atOnce });
      const rebooted = vfs.reboot({ random: randomOf(seed) });
      await verifyRecovery(subject, rebooted, { models, outcome });
      await verifyStillWritable(subject, rebooted);
    }
  }
}

async function crashDuringRecovery(subject: CrashSubject): Promise<void> {
  const models = modelsOf(fixedSteps);
  const points = await countOperations(subject, 0);
  for (let point = 1; point < points; point += 7) {
    const first = createFaultVfs({ random: randomOf(point), fault: crashAt(point) });
    const outcome = await runSteps(subject, first, { steps: fixedSteps, atOnce: 0 });
    for (let second = 1; second < 30; second += 3) {
      const recovering = first.reboot({ random: randomOf(second), fault: crashAt(second) });
      const opened = await subject.open(recovering).catch(() => undefined);
      await opened?.close().catch(() => undefined);
      const rebooted = recovering.reboot({ random: randomOf(second + 1) });
      await verifyRecovery(subject, rebooted, { models, outcome });
    }
  }
}

async function shortWrites(subject: CrashSubject): Promise<void> {
  const fault = (operation: VfsOperation, _: string, count: number): VfsFault | undefined =>
    operation === "write" && count % 2 === 0 ? "short-write" : undefined;
  const vfs = createFaultVfs({ random: randomOf(5), fault });
  const outcome = await runSteps(subject, vfs, { steps: fixedSteps, atOnce: 0 });
  assert(outcome.durable === fixedSteps.length, "a short write is no fault");
  await verifyRecovery(subject, vfs, { models: modelsOf(fixedSteps), outcome });
}

async function diskFull(subject: CrashSubject): Promise<void> {
  const points = await countOperations(subject, 0);
  const outcome = { begun: fixedSteps.length, durable: fixedSteps.length };
  for (let point = 1; point <= points; point += 1) {
    let full = false;
    const fault = (operation: VfsOperation, _: string, count: number): VfsFault | undefined => {
      if (count === point) full = true;
      return full && (operation === "write" || operation === "create") ? "ENOSPC" : undefined;
    };
    const vfs = createFaultVfs({ random: randomOf(point), fault });
    const store = await subject.open(vfs).catch(() => undefined);
    if (store === undefined) {
      await verifyStillWritable(subject, vfs.reboot({ random: randomOf(1) }));
      continue;
    }
    for (const step of fixedSteps) {
      const attempt = step.run(store);
      const succeeded = await attempt.then(
        () => true,
        () => false,
      );
      if (succeeded) continue;
      await assertRejects("disk-full", attempt);
      full = false;
      await step.run(store);
    }
    await store.close();
    full = false;
    await verifyRecovery(subject, vfs, { models: modelsOf(fixedSteps), outcome });
  }
}

/**
 * The disk is full for one operation only. Appends that are queued behind the failed one would fit,
 * but must fail too, because they build on it.
 */
async function diskFullOnce(subject: CrashSubject): Promise<void> {
  for (let point = 1; await fullAt(subject, point); point += 1);
}

/**
 * Fails write or create number `point` with ENOSPC and checks the store. Returns false if the steps
 * need fewer such operations.
 */
async function fullAt(subject: CrashSubject, point: number): Promise<boolean> {
  const steps = fixedSteps.slice(0, CONCURRENT_STEPS);
  const waiting = [...steps];
  const calls: Promise<void>[] = [];
  const make = async (step: CrashStep): Promise<void> => {
    const call = step.run(store);
    calls.push(call);
    await call.catch(() => undefined);
  };
  let left = Infinity;
  const fault = (operation: VfsOperation): VfsFault | undefined => {
    if ((operation !== "write" && operation !== "create") || (left -= 1) !== 0) return undefined;
    for (const step of waiting.splice(0)) void make(step);
    return "ENOSPC";
  };
  const vfs = createFaultVfs({ random: randomOf(point), fault });
  const store = await subject.open(vfs);
  left = point;
  for (let step = waiting.shift(); step !== undefined; step = waiting.shift()) await make(step);
  const wasFull = left <= 0;
  left = Infinity;
  const outcomes = await Promise.allSettled(calls);
  const refused = outcomes.findIndex(({ status }) => status === "rejected");
  const written = refused === -1 ? steps.length : refused;
  for (const call of calls.slice(written)) await assertRejects("disk-full", call);
  await store.close();
  const outcome = { begun: written, durable: written };
  await verifyRecovery(subject, vfs, { models: modelsOf(steps), outcome });
  return wasFull;
}

/**
 * The disk fails once, at any operation, and then works again: data that was lost must not count as
 * stored. The power fails soon afterwards, or not at all.
 */
async function failsOnce(subject: CrashSubject): Promise<void> {
  const models = modelsOf(fixedSteps);
  const points = await countOperations(subject, 0);
  for (let point = 1; point <= points; point += 1) {
    for (const crashAfter of [2, 5, Infinity]) {
      const fault = (operation: VfsOperation, _: string, count: number): VfsFault | undefined => {
        if (count === point + crashAfter) return "crash";
        return count === point && operation !== "read" ? "EIO" : undefined;
      };
      const vfs = createFaultVfs({ random: randomOf(point), fault });
      const outcome = await runSteps(subject, vfs, { steps: fixedSteps, atOnce: 0 });
      const rebooted = vfs.reboot({ random: randomOf(point) });
      await verifyRecovery(subject, rebooted, { models, outcome });
      await verifyStillWritable(subject, rebooted);
    }
  }
}

/** All cases. Each one tests its failure at every possible point. */
export const crashCases: readonly CrashCase[] = [
  {
    name: "loses nothing synced at any crash point",
    run: (subject) => crashAtEveryPoint(subject, 0),
  },
  {
    name: "loses nothing synced at any crash point with concurrent calls",
    run: (subject) => crashAtEveryPoint(subject, CONCURRENT_STEPS),
  },
  { name: "survives a crash during recovery", run: crashDuringRecovery },
  { name: "is not disturbed by short writes", run: shortWrites },
  {
    name: "refuses with disk-full wherever disk space runs out, and recovers later",
    run: diskFull,
  },
  { name: "refuses with disk-full also what waits behind a refused append", run: diskFullOnce },
  { name: "loses nothing synced when the disk fails once, anywhere", run: failsOnce },
];

const GENERATIONS = 4;
const STEPS_MAX = 30;

/**
 * Random calls, a crash at a random operation, and recovery, four times. Everything depends on the
 * seed. Rejects like a {@link CrashCase}.
 */
export async function runCrashSeed(subject: CrashSubject, seed: number): Promise<void> {
  const random = randomOf(seed);
  const options = () => ({
    random,
    sectorBytes: random() < 0.5 ? 512 : 4_096,
    names: random() < 0.5 ? ("any" as const) : ("in-order" as const),
    fault: crashAt(1 + Math.floor(random() * 120)),
  });
  let vfs = createFaultVfs(options());
  let model = emptyModel;
  for (let generation = 0; generation < GENERATIONS; generation += 1) {
    const steps = randomSteps(random, 1 + Math.floor(random() * STEPS_MAX), model);
    const outcome = await runSteps(subject, vfs, { steps, atOnce: 0 });
    // Interrupts half of the recoveries, too.
    if (random() < 0.5) {
      vfs = vfs.reboot({ ...options(), fault: crashAt(1 + Math.floor(random() * 30)) });
      await subject
        .open(vfs)
        .then((store) => store.close())
        .catch(() => undefined);
    }
    vfs = vfs.reboot({ random });
    model = await verifyRecovery(subject, vfs, { models: modelsOf(steps, model), outcome });
    vfs = vfs.reboot(options());
  }
}

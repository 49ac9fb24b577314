import { setImmediate } from "node:timers/promises";
import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import type { TaskSpec } from "@waggle/swarm-state";
import { expect, test } from "vitest";
import { hasSameSpec } from "../../src/planner/dirty-tasks.ts";
import { serviceSpec } from "../support/samples.ts";

setFlagsFromString("--expose-gc");
const collectGarbage = runInNewContext("gc") as () => void;

/** Compares each spec with the one before, as updates of a service do. */
function updatesOf(first: TaskSpec): WeakRef<TaskSpec>[] {
  const later = Array.from({ length: 5 }, () => structuredClone(first));
  for (const [at, spec] of later.entries()) {
    expect(hasSameSpec(later[at - 1] ?? first, spec)).toBe(true);
  }
  return later.map((spec) => new WeakRef(spec));
}

test("an old spec does not keep the later ones in memory", async () => {
  const first = serviceSpec().task;
  const later = updatesOf(first);
  // A new reference keeps its target until the current job ends.
  await setImmediate();
  collectGarbage();
  expect(later.filter((spec) => spec.deref() !== undefined)).toEqual([]);
  expect(hasSameSpec(first, first)).toBe(true);
});

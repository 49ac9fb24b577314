import { expect, test } from "vitest";
import type { ObjectDraft, SwarmObject } from "../../src/swarm/objects/object.ts";
import { newContentOf } from "../../src/swarm/objects/state-version.ts";
import { validateObject } from "../../src/swarm/objects/validate-object.ts";
import type { Task } from "../../src/swarm/objects/task.ts";
import { nodeDraft, taskDraft } from "../objects.ts";

function withGenericReservation(): ObjectDraft<Task> {
  const draft = taskDraft("t1");
  const reservations = { ...draft.spec.reservations, generic: [{ kind: "GPU", count: 2 }] };
  return { ...draft, spec: { ...draft.spec, reservations } };
}

/** A valid value of each field that version 3 added, with its path. */
const examples: readonly (readonly [string, ObjectDraft<SwarmObject>])[] = [
  ["hostname", { ...nodeDraft("n1"), hostname: "host" }],
  ["mustMove", { ...taskDraft("t1"), mustMove: true }],
  ["spec.reservations.generic", withGenericReservation()],
  [
    "genericResources",
    { ...taskDraft("t1"), genericResources: [{ kind: "GPU", count: 1, names: ["UUID1"] }] },
  ],
];

test.each(examples)("%s needs state version 3", (path, draft) => {
  const object = { ...draft, version: 1, createdAtMs: 1, updatedAtMs: 1 } as SwarmObject;
  expect(() => validateObject(object)).not.toThrow();
  expect(newContentOf(object)).toEqual({ stateVersion: 3, path });
});

import type {
  Assignments,
  AssignmentsComplete,
  Dependency,
  NetworkMember,
} from "@waggle/swarm-state";
import { expect, test } from "vitest";
import { AssignmentReader } from "../../src/dependencies/assignment-reader.ts";
import { HeldDependencies } from "../../src/dependencies/held-dependencies.ts";

const member = (id: string, change: Partial<NetworkMember> = {}): NetworkMember => ({
  ...{ kind: "member", id, nodeId: "node", host: "192.0.2.1", serviceId: "web" },
  ...{ addresses: [], names: [], ready: true, ...change },
});
const complete = (dependencies: Dependency[], rest: Partial<AssignmentsComplete> = {}) =>
  ({ type: "assignments", mode: "complete", tasks: [], dependencies, ...rest }) as const;
const INCREMENTAL = {
  type: "assignments",
  mode: "incremental",
  tasks: [],
  removedTaskIds: [],
} as const;
const UP_TO_DATE = { staleBuckets: { count: 1, indexes: [] } };

/** An agent whose first session has brought these items. */
function start(...items: Dependency[]) {
  const held = new HeldDependencies();
  const passedOn: Assignments[] = [];
  const connect = () => new AssignmentReader(held, (changes) => passedOn.push(changes));
  const first = connect();
  first.read(complete(items));
  expect(passedOn.splice(0)).toEqual([complete(items)]);
  return { first, connect, passedOn };
}

test("a complete set reaches the node as changes", () => {
  const { connect, passedOn } = start(member("same"), member("changed"), member("gone"));
  const dependencies = [member("changed", { ready: false }), member("new")];
  connect().read(complete([member("same"), ...dependencies]));
  expect(passedOn).toEqual([
    { ...INCREMENTAL, dependencies, removedDependencies: ["member/gone"] },
  ]);
});

test("a member without a host gets the address and the key of its node", () => {
  const place = { host: "192.0.2.7", hostKey: "key" };
  const { first, passedOn } = start(member("node", place));
  first.read({ ...INCREMENTAL, dependencies: [member("task", { host: "" })] });
  expect(passedOn[0]!.dependencies).toEqual([member("task", place)]);
});

test("an interrupted set has no effect, and the next session need not repeat it", () => {
  const { connect, passedOn } = start(member("old"));
  expect(connect().read(complete([member("new")], { more: true }))).toBeUndefined();
  expect(passedOn).toEqual([]);
  const next = connect();
  expect(next.networkDigest).toBe(start(member("old"), member("new")).connect().networkDigest);
  next.read(complete([], UP_TO_DATE));
  expect(passedOn).toMatchObject([{ mode: "incremental", dependencies: [member("new")] }]);
});

test("a session ends if the previous one has changed what its digest described", () => {
  const { first, connect } = start(member("one"));
  const next = connect();
  first.read({ ...INCREMENTAL, removedDependencies: ["member/one"] });
  expect(() => next.read(complete([], UP_TO_DATE))).toThrow("changed while the session was opened");
});

test("a state replaces all fields of a member's state, and needs the member", () => {
  const { first, passedOn } = start(member("one", { ready: false, isStarting: true }));
  first.read({ ...INCREMENTAL, memberStates: [{ id: "one", ready: true, aliases: ["abc"] }] });
  expect(passedOn[0]!.dependencies).toEqual([member("one", { aliases: ["abc"] })]);
  const unknown = { ...INCREMENTAL, memberStates: [{ id: "two", ready: true }] };
  expect(() => first.read(unknown)).toThrow("unknown member two");
});

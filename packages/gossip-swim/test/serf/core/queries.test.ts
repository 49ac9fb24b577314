import { expect, test } from "vitest";
import type { Writable, WritableFields } from "../../../src/codec/msgpack/write-value.ts";
import { readValue } from "../../../src/codec/msgpack/read-value.ts";
import { MessageBody } from "../../../src/serf/core/body.ts";
import { encodeSerf, serfTypes } from "../../../src/serf/core/messages.ts";
import { ascii, hex } from "../../codec/captures.ts";
import { createSerfCluster, type SerfNode } from "./cluster.ts";

const WANTS_ACK = 1;
const IS_DIRECT = 2;

/** Asks `b` as `a` would, and returns what came back to `a`, an ack as `ack`. */
function ask(query: WritableFields, names: readonly string[] = ["a", "b", "c"]) {
  const nodes = createSerfCluster(...names) as Record<"a" | "b" | "c", SerfNode>;
  const answers: string[] = [];
  let last = new MessageBody(undefined);
  nodes.a.serf.handleMessage = (message) => {
    if (message[0] !== serfTypes.response) return;
    const body = new MessageBody(readValue(message, 1).value);
    expect(body.uint("ID", 99)).toBe(5);
    last = body;
    const isAck = body.uint("Flags", 1) === 1;
    const payload = body.bytes("Payload", 1024);
    answers.push(`${body.text("From", 9)} ${isAck ? "ack" : Buffer.from(payload).toString()}`);
  };
  const rest = { Addr: hex("0a000000"), ID: 5, LTime: 1, Port: 7946, SourceNode: "a" };
  const fields = {
    Name: "echo",
    Payload: ascii("hi"),
    Flags: 0,
    RelayFactor: 0,
    ...rest,
    ...query,
  };
  const message = encodeSerf(serfTypes.query, fields);
  nodes.b.serf.handleMessage(message, 0);
  nodes.b.serf.handleMessage(message, 0);
  return { answers, nodes, payload: last.bytes("Payload", 1024) };
}

/** A filter as it travels: a type, and what it lets through. */
const filter = (type: number, value: Writable): Uint8Array => {
  const [, ...rest] = encodeSerf(0, { _: value });
  return Uint8Array.of(type, ...rest.slice(3));
};

test("a query is forwarded once, and answered by all that receive it", () => {
  const { answers, nodes } = ask({ Flags: WANTS_ACK });
  expect(answers.toSorted()).toEqual(["b ack", "b hi", "c ack", "c hi"]);
  expect([nodes.b.spread, nodes.c.spread]).toEqual([1, 1]);
  expect(ask({ Flags: IS_DIRECT }).answers).toEqual(["b hi"]);
});

test("an old Serf that sends no name is found by its address; an unknown sender gets no answer", () => {
  expect(ask({ SourceNode: "" }).answers).toContain("b hi");
  expect(ask({ SourceNode: "", Port: 1 }).answers).toEqual([]);
  expect(ask({ SourceNode: "x" }).answers).toEqual([]);
});

test("filters select members by name or tag", () => {
  const through = (...Filters: Uint8Array[]) => ask({ Filters }).answers.toSorted();
  expect(through(filter(0, ["c", "x"]))).toEqual(["c hi"]);
  expect(through(filter(1, { Tag: "is", Expr: "^b$" }))).toEqual(["b hi"]);
  expect(through(filter(1, { Tag: "none", Expr: "." }))).toEqual([]);
  expect(through(filter(0, ["b", "c"]), filter(1, { Tag: "is", Expr: "c" }))).toEqual(["c hi"]);
  expect(through(filter(9, ["b"]))).toEqual([]);
});

test("a response is also relayed unchanged through other members if that is requested", () => {
  const { answers } = ask({ RelayFactor: 2, Flags: IS_DIRECT }, ["a", "b", "c", "d"]);
  expect(answers).toEqual(["b hi", "b hi", "b hi"]);
});

test("a query about a name is answered with the known member, unless it is about this node", () => {
  const about = (name: string) =>
    ask({ Name: "_serf_conflict", Payload: ascii(name), Flags: IS_DIRECT });
  const { payload } = about("c");
  expect(payload[0]).toBe(serfTypes.conflict);
  const member = new MessageBody(readValue(payload, 1).value);
  expect(member.text("Name", 9)).toBe("c");
  expect(member.bytes("Addr", 16)).toEqual(hex("0a000002"));
  expect(["Port", "Status", "DelegateCur"].map((name) => member.uint(name, 9999))).toEqual([
    7946, 1, 5,
  ]);
  expect(about("b").answers).toEqual([]);
  expect(about("x").answers).toEqual([]);
});

test("Serf's ping query gets only an ack; keys are listed, and key changes are reported", () => {
  expect(ask({ Name: "_serf_ping", Flags: WANTS_ACK | IS_DIRECT }).answers).toEqual(["b ack"]);
  const keys = ask({ Name: "_serf_list-keys", Flags: IS_DIRECT });
  expect(keys.payload[0]).toBe(serfTypes.keyResponse);
  expect(keys.nodes.b.told).toEqual([]);
  const Payload = encodeSerf(serfTypes.keyRequest, { Key: new Uint8Array(32).fill(1) });
  const changed = ask({ Name: "_serf_install-key", Payload, Flags: IS_DIRECT });
  expect(changed.nodes.b.told).toEqual(["keys"]);
});

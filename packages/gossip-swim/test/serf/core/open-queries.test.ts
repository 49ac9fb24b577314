import { expect, test } from "vitest";
import type { OwnQuery, SerfQueryResponse } from "../../../src/serf/core/open-queries.ts";
import { openQueriesMax } from "../../../src/serf/core/limits.ts";
import { encodeResponse } from "../../../src/serf/core/messages.ts";
import { ascii } from "../../codec/captures.ts";
import { createSerfCluster, type SerfNode } from "./cluster.ts";

const asked: OwnQuery = {
  ...{ name: "echo", payload: ascii("hi"), timeoutMs: 1000, wantsAck: true, relays: 0 },
};

/** Asks as `a`; what is answered stays in `answers`. */
function ask(changes: Partial<OwnQuery> = {}) {
  const nodes = createSerfCluster("a", "b", "c", "d");
  const { serf } = nodes["a"]!;
  const answers: string[] = [];
  const query = serf.startQuery({ ...asked, ...changes }, (answer) => answers.push(textOf(answer)));
  serf.answer(query);
  return { serf, query, answers, nodes };
}

function textOf(answer: SerfQueryResponse): string {
  if (answer.type === "ack") return `${answer.from} ack`;
  return `${answer.from} ${Buffer.from(answer.payload).toString()}`;
}

test("all members answer, this one too, and each passes the query on once", () => {
  const { answers, nodes } = ask();
  const all = ["a", "b", "c", "d"].flatMap((name) => [`${name} ack`, `${name} hi`]);
  expect(answers.toSorted()).toEqual(all);
  expect(Object.values(nodes).map((node: SerfNode) => node.spread)).toEqual([1, 1, 1, 1]);
  // As its own news.
  expect(nodes["a"]!.passedOn).toBe(0);
});

test("only members that match the filters answer", () => {
  expect(ask({ wantsAck: false, names: ["b", "x"] }).answers).toEqual(["b hi"]);
  const tags = { is: "^[ac]$" };
  expect(ask({ wantsAck: false, tags }).answers.toSorted()).toEqual(["a hi", "c hi"]);
  expect(ask({ wantsAck: false, tags, names: ["b", "c"] }).answers).toEqual(["c hi"]);
});

test("a response that arrives on several paths counts once", () => {
  const { answers } = ask({ relays: 2, names: ["b"] });
  expect(answers).toEqual(["b ack", "b hi"]);
});

test("responses that are late, for another query or from unknown members are ignored", () => {
  const { serf, query, answers } = ask({ names: [] });
  const hear = (from: string, changes: object = {}): void => {
    const response = { from, isAck: false, payload: ascii("late") };
    serf.handleMessage(encodeResponse({ ...query, ...changes }, response), 0);
  };
  hear("x");
  hear("b", { time: query.time + 1 });
  hear("b", { id: query.id + 1 });
  expect(answers).toEqual([]);
  hear("b");
  expect(answers).toEqual(["b late"]);
  serf.stopQuery(query);
  hear("c");
  expect(answers).toEqual(["b late"]);
});

test("beyond the limit of queries, the oldest gets no more responses", () => {
  const { serf, query, answers } = ask({ names: [] });
  const more = Array.from({ length: openQueriesMax }, () =>
    serf.startQuery(asked, () => undefined),
  );
  expect(new Set(more.map(({ id }) => id)).size).toBe(openQueriesMax);
  const response = { from: "b", isAck: true, payload: ascii("") };
  serf.handleMessage(encodeResponse(query, response), 0);
  expect(answers).toEqual([]);
});

test.each<[string, Partial<OwnQuery>]>([
  ["a name of Serf's own", { name: "_serf_ping" }],
  ["no time", { timeoutMs: 0 }],
  ["more time than there is", { timeoutMs: Infinity }],
  ["half a relay", { relays: 0.5 }],
  ["more than gossip carries", { payload: new Uint8Array(1000) }],
])("%s is refused, and nobody is asked", (_, changes) => {
  const { serf } = createSerfCluster("a", "b")["a"]!;
  expect(() => serf.startQuery({ ...asked, ...changes }, () => undefined)).toThrow(
    expect.objectContaining({ code: "invalid-argument" }) as Error,
  );
});

import { expect, test } from "vitest";
import { announcedMeta } from "../../../src/core/members/announcement.ts";
import type { Effect } from "../../../src/index.ts";
import { metaFetchesMax } from "../../../src/limits.ts";
import { addressOf, alive, answerPings, pushPull, setup, told } from "../one-core.ts";

const large = new Uint8Array(5000).fill(7);

const fetches = (effects: readonly Effect[]) =>
  effects.flatMap((effect) =>
    effect.type === "open-stream" && effect.request.type === "extension" ? [effect] : [],
  );

test("large meta is announced by a digest, fetched from its owner, and reported when it arrives", () => {
  const [owner, other] = [setup(), setup()];
  owner.run((core, now) => core.update({ meta: large }, now));
  expect(owner.core.member("a")!.meta).toEqual(large);
  const answer = owner.stream({ type: "push-pull", isJoin: true, entries: [], userState: large });
  const said = answer?.type === "push-pull" ? answer.entries[0]!.announcement : undefined;
  expect(said!.meta.length).toBeLessThan(20);

  const renamed = { ...said!, name: "owner", ip: alive("owner").announcement.ip };
  const effects = other.receive("owner", { type: "alive", announcement: renamed });
  expect(other.core.member("owner")!.meta).toEqual(new Uint8Array(0));
  const [fetch] = effects.flatMap((effect) => (effect.type === "open-stream" ? [effect] : []));
  expect(fetch).toMatchObject({ to: addressOf("owner"), request: { type: "extension" } });
  const wrong = { type: "extension", kind: 4, body: Uint8Array.of(1) } as const;
  other.run((core, now) => core.handleStreamAnswer(fetch!.streamId, wrong, now));
  expect(other.core.member("owner")!.meta).toEqual(new Uint8Array(0));

  // Announced anew it is asked for again; an answer that fits is taken.
  const again = other.receive("owner", {
    type: "alive",
    announcement: { ...renamed, incarnation: 9 },
  });
  const [second] = again.flatMap((effect) => (effect.type === "open-stream" ? [effect] : []));
  const right = { ...wrong, body: large };
  const news = other.run((core, now) => core.handleStreamAnswer(second!.streamId, right, now));
  expect(news).toContainEqual({
    type: "notify",
    event: expect.objectContaining({ type: "update" }) as unknown,
  });
  expect(other.core.member("owner")!.meta).toEqual(large);
});

test("missing large meta is requested again until it arrives or is no longer announced", () => {
  const node = setup();
  const marker = announcedMeta(large);
  const [first] = fetches(node.receive("b", alive("b", 1, { meta: marker })));
  node.run((core, now) => core.handleStreamFailure(first!.streamId, now));
  const [again] = fetches(passAnswering(node));
  expect(again).toMatchObject({ to: addressOf("b"), request: { kind: 4 } });
  const answer = { type: "extension", kind: 4, body: large } as const;
  node.run((core, now) => core.handleStreamAnswer(again!.streamId, answer, now));
  expect(node.core.member("b")!.meta).toEqual(large);
  expect(fetches(passAnswering(node))).toEqual([]);

  node.receive("b", alive("b", 2, { meta: announcedMeta(new Uint8Array(6000)) }));
  node.receive("b", alive("b", 3));
  expect(fetches(passAnswering(node))).toEqual([]);
});

/** Long enough for an exchange of states, while everybody answers. */
function passAnswering(node: ReturnType<typeof setup>): Effect[] {
  const effects: Effect[] = [];
  for (let passedMs = 0; passedMs < 20_000; passedMs += 100) {
    const some = node.pass(100);
    answerPings(node, some);
    effects.push(...some);
  }
  return effects;
}

test("large meta of a member that has left meanwhile is stored without an event", () => {
  const node = setup();
  const [fetch] = fetches(node.receive("b", alive("b", 1, { meta: announcedMeta(large) })));
  node.receive("b", { type: "dead", name: "b", incarnation: 1, from: "b" });
  const answer = { type: "extension", kind: 4, body: large } as const;
  const effects = node.run((core, now) => core.handleStreamAnswer(fetch!.streamId, answer, now));
  expect(told(effects)).toEqual([]);
  expect(node.core.member("b")!.meta).toEqual(large);
});

test("a member keeps its small meta until its large meta has arrived", () => {
  const node = setup();
  node.receive("b", alive("b", 1, { meta: Uint8Array.of(1) }));
  node.receive("b", alive("b", 2, { meta: announcedMeta(large) }));
  expect(node.core.member("b")!.meta).toEqual(Uint8Array.of(1));
});

test("meta of up to 512 bytes is announced directly", () => {
  const node = setup();
  const announced = (bytes: number): number => {
    node.run((core, now) => core.update({ meta: large.subarray(0, bytes) }, now));
    const answer = node.stream(pushPull());
    return answer?.type === "push-pull" ? answer.entries[0]!.announcement.meta.length : 0;
  };
  expect([512, 513].map(announced)).toEqual([512, 14]);
});

test("the number of concurrent fetches is limited; the others wait", () => {
  const node = setup();
  const meta = announcedMeta(large);
  const many = Array.from({ length: 12 }, (_, n) => alive(`m${n}`, 1, { meta }));
  const first = fetches(node.receive("b", ...many));
  expect(first).toHaveLength(metaFetchesMax);
  const next = node.run((core, now) => core.handleStreamFailure(first[0]!.streamId, now));
  expect(fetches(next)).toHaveLength(1);
});

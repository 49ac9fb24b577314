import { expect, test } from "vitest";
import { readValue } from "../../../src/codec/msgpack/read-value.ts";
import { createKeyRing, type KeyRing } from "../../../src/security/key-ring.ts";
import { MessageBody, textOf } from "../../../src/serf/core/body.ts";
import { answerKeyQuery } from "../../../src/serf/core/key-queries.ts";
import { encodeSerf, serfTypes } from "../../../src/serf/core/messages.ts";

const keyOf = (byte: number): Uint8Array => new Uint8Array(32).fill(byte);
const base64 = (byte: number): string => Buffer.from(keyOf(byte)).toString("base64");

/** Asks as `serf keys` does; how often the keys changed stands beside the answer. */
function ask(
  name: string,
  keys: KeyRing | undefined,
  key: Uint8Array = new Uint8Array(0),
  bytesMax = 800,
) {
  let changes = 0;
  const query = { name, payload: encodeSerf(serfTypes.keyRequest, { Key: key }) };
  const answer = answerKeyQuery(query, { keys, onKeysChange: () => (changes += 1) }, bytesMax);
  if (answer === undefined) return undefined;
  expect(answer[0]).toBe(serfTypes.keyResponse);
  const body = new MessageBody(readValue(answer, 1).value);
  return {
    changes,
    isDone: body.isTrue("Result"),
    message: body.text("Message", 1000),
    keys: body.list("Keys").map(textOf),
    primary: body.text("PrimaryKey", 100),
  };
}

test("keys are installed, used, removed and listed", () => {
  const ring = createKeyRing([keyOf(1)]);
  const isDone = { isDone: true, message: "", changes: 1 };
  expect(ask("_serf_install-key", ring, keyOf(2))).toMatchObject(isDone);
  expect(ask("_serf_use-key", ring, keyOf(2))).toMatchObject(isDone);
  expect(ask("_serf_list-keys", ring)).toEqual({
    ...{ isDone: true, message: "", changes: 0 },
    ...{ keys: [base64(2), base64(1)], primary: base64(2) },
  });
  expect(ask("_serf_remove-key", ring, keyOf(1))).toMatchObject(isDone);
  expect(ring.list()).toEqual([base64(2)]);
});

test("an impossible call fails with a reason, and changes nothing", () => {
  const ring = createKeyRing([keyOf(1)]);
  const refusals = [
    ask("_serf_remove-key", ring, keyOf(1)),
    ask("_serf_use-key", ring, keyOf(2)),
    ask("_serf_install-key", ring, new Uint8Array(5)),
    ask("_serf_install-key", ring, new Uint8Array(500)),
    ask("_serf_install-key", undefined, keyOf(2)),
    ask("_serf_list-keys", undefined),
  ];
  for (const refusal of refusals) {
    expect(refusal).toMatchObject({ isDone: false, changes: 0 });
    expect(refusal?.message).not.toBe("");
  }
  expect(ring.list()).toEqual([base64(1)]);
});

test("a list of keys is truncated to the size of a response", () => {
  const ring = createKeyRing(Array.from({ length: 16 }, (_, n) => keyOf(n)));
  const cut = ask("_serf_list-keys", ring, undefined, 400);
  expect(cut).toMatchObject({ message: "truncated: the first 6 of 16 keys", primary: base64(0) });
  expect(cut?.keys).toEqual(ring.list().slice(0, 6));
});

test("other queries are ignored", () => {
  expect(ask("_serf_ping", undefined)).toBeUndefined();
  expect(ask("toString", undefined)).toBeUndefined();
});

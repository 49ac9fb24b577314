import { expect, test } from "vitest";
import { decodeUserState, encodeUserState } from "../../../src/serf/core/user-state.ts";
import { hex } from "../../codec/captures.ts";

test("the state of HashiCorp's agent is read", () => {
  const capture = `0286aa4576656e744c54696d6501a64576656e7473dc0200${"c0".repeat(512)}a54c54696d6501ab4c6566744d656d6265727390aa51756572794c54696d6501ac5374617475734c54696d657381a2613100`;
  expect(decodeUserState(hex(capture))).toEqual({
    ...{ time: 1, eventTime: 1, queryTime: 1, events: [] },
    intents: [{ type: "join", name: "a1", time: 0, prune: false }],
  });
});

test("a state is equal after encoding and decoding", () => {
  const event = {
    type: "event",
    name: "deploy",
    payload: Uint8Array.of(1),
    coalesce: false,
  } as const;
  const state = {
    ...{ time: 2 ** 40, eventTime: 9, queryTime: 8 },
    intents: [
      { type: "join", name: "a", time: 3, prune: false } as const,
      { type: "leave", name: "b", time: 2 ** 35, prune: false } as const,
    ],
    events: [
      { ...event, time: 7 },
      { ...event, time: 7, name: "other" },
      { ...event, time: 8 },
    ],
  };
  expect(decodeUserState(encodeUserState(state))).toEqual(state);
});

test("an invalid Serf state is refused", () => {
  for (const bytes of ["", "03", "0180", "0291c0", "0281ac5374617475734c54696d657381a26131a0"]) {
    expect(() => decodeUserState(hex(bytes)), bytes).toThrow(
      expect.objectContaining({ name: "CodecError" }) as Error,
    );
  }
});

import { expect, test } from "vitest";
import { encodeFilters } from "../../../src/serf/core/filters.ts";
import {
  decodeSerf,
  encodeQuery,
  encodeRelay,
  encodeResponse,
  encodeSerf,
  serfTypes,
} from "../../../src/serf/core/messages.ts";
import { ascii, hex } from "../../codec/captures.ts";

/** From HashiCorp's agent. */
const captures = {
  join: "0182a54c54696d6501a44e6f6465a26131",
  leave: "0083a54c54696d6502a44e6f6465a26131a55072756e65c2",
  event: "0384a24343c3a54c54696d6501a44e616d65a66465706c6f79a75061796c6f6164a27631",
  query:
    "048ba441646472a47f000001a746696c7465727392a50091a27032b40182a445787072a3772e2aa3546167a4726f6c65" +
    "a5466c61677301a24944ce20d9d4bba54c54696d6501a44e616d65a6757074696d65a75061796c6f6164a2706c" +
    "a4506f7274cd6d2aab52656c6179466163746f7201aa536f757263654e6f6465a26831a754696d656f7574d277359400",
  ack: "0585a5466c61677301a446726f6da27032a24944ce29bdf6d3a54c54696d6503a75061796c6f6164c0",
  relay:
    "0982a84465737441646472" +
    "83a24950a47f000001a4506f7274cd6d2aa45a6f6e65a0a8446573744e616d65a26131" +
    "0585a5466c61677301a446726f6da26134a24944ce0c5bfbe6a54c54696d6501a75061796c6f6164c0",
};

const query = {
  type: "query",
  time: 1,
  id: 0x20d9d4bb,
  name: "uptime",
  payload: ascii("pl"),
  wantsAck: true,
  isDirect: false,
  relays: 1,
  from: { name: "h1", ip: hex("7f000001"), port: 27946 },
} as const;

test("Serf's messages are read", () => {
  const read = (capture: string) => decodeSerf(hex(capture));
  expect(read(captures.join)).toEqual({ type: "join", time: 1, name: "a1", prune: false });
  expect(read(captures.leave)).toEqual({ type: "leave", time: 2, name: "a1", prune: false });
  expect(read(captures.event)).toEqual({
    ...{ type: "event", time: 1, name: "deploy" },
    ...{ payload: ascii("v1"), coalesce: true },
  });
  expect(read(captures.query)).toEqual({
    ...query,
    filters: [hex("0091a27032"), hex("0182a445787072a3772e2aa3546167a4726f6c65")],
  });
  expect(read(captures.ack)).toEqual({
    ...{ type: "response", time: 3, id: 0x29bdf6d3 },
    ...{ from: "p2", isAck: true, payload: new Uint8Array(0) },
  });
  const inner = captures.relay.slice(captures.relay.indexOf("0585"));
  const to = { name: "a1", ip: hex("7f000001"), port: 27946 };
  expect(read(captures.relay)).toEqual({ type: "relay", to, message: hex(inner) });
});

test("the encoding equals that of Serf, byte for byte", () => {
  const intent = { LTime: 2, Node: "a1", Prune: false };
  expect(encodeSerf(serfTypes.leave, intent)).toEqual(hex(captures.leave));
  const event = { CC: true, LTime: 1, Name: "deploy", Payload: ascii("v1") };
  expect(encodeSerf(serfTypes.event, event)).toEqual(hex(captures.event));
  const filters = encodeFilters({ names: ["p2"], tags: { role: "w.*" } });
  // Newer agents write the timeout as a number with a sign, older ones without.
  const older = captures.query.replace("d277359400", "ce77359400");
  expect(encodeQuery({ ...query, filters }, 2000)).toEqual(hex(older));
  const answer = { from: "p2", isAck: true, payload: new Uint8Array(0) };
  const ack = encodeResponse({ ...query, filters: [], id: 0x29bdf6d3, time: 3 }, answer);
  expect(ack).toEqual(hex(captures.ack));
  const inner = hex(captures.relay.slice(captures.relay.indexOf("0585")));
  expect(encodeRelay({ ...query.from, name: "a1" }, inner)).toEqual(hex(captures.relay));
});

test("damaged data and values out of range are refused", () => {
  const bad = [
    "",
    "01",
    // Text for a time, a list for a struct, a time that leaves no room for another.
    "0181a54c54696d65a26131",
    "019101",
    "0181a54c54696d65cfffffffffffffffff",
  ];
  for (const bytes of bad) {
    expect(() => decodeSerf(hex(bytes)), bytes).toThrow(
      expect.objectContaining({ name: "CodecError" }) as Error,
    );
  }
});

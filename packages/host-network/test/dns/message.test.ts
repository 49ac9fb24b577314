import * as packet from "dns-packet";
import { expect, test } from "vitest";
import { decodeQuery, encodeAnswer, encodeFailure } from "../../src/dns/message.ts";

const ask = (additionals: packet.Answer[] = []): Buffer =>
  packet.encode({
    type: "query",
    id: 7,
    flags: packet.RECURSION_DESIRED,
    questions: [{ type: "A", name: "Web" }],
    additionals,
  });

test("an answer repeats the question as it was asked", () => {
  const query = decodeQuery(ask())!;
  const bytes = encodeAnswer(query, { kind: "addresses", addresses: ["10.20.0.5"] }, 512);
  expect(packet.decode(bytes)).toMatchObject({
    id: 7,
    type: "response",
    rcode: "NOERROR",
    flag_aa: true,
    flag_rd: true,
    flag_ra: true,
    flag_tc: false,
    questions: [{ type: "A", name: "Web" }],
    answers: [{ type: "A", name: "Web", data: "10.20.0.5", ttl: 1 }],
  });
});

test("a response that does not fit into a datagram is truncated and marked", () => {
  const addresses = Array.from({ length: 200 }, (_, index) => `10.20.1.${index}`);
  const query = decodeQuery(ask())!;
  const cut = encodeAnswer(query, { kind: "addresses", addresses }, query.datagramBytesMax);
  expect(cut.length).toBeLessThanOrEqual(512);
  const { flag_tc, answers } = packet.decode(cut);
  expect(flag_tc).toBe(true);
  expect(answers!.length).toBeGreaterThan(15);
  const whole = encodeAnswer(query, { kind: "addresses", addresses }, 65_535);
  expect(packet.decode(whole)).toMatchObject({ flag_tc: false, answers: { length: 200 } });
});

test("a client says how large a datagram may be", () => {
  const options = { type: "OPT", name: ".", udpPayloadSize: 1232, flags: 0, options: [] } as const;
  expect(decodeQuery(ask([options as unknown as packet.Answer]))!.datagramBytesMax).toBe(1232);
});

test("a name that does not exist is not a failure of the server", () => {
  const query = decodeQuery(ask())!;
  const rcodeOf = (bytes: Buffer): unknown => Reflect.get(packet.decode(bytes), "rcode");
  expect(rcodeOf(encodeAnswer(query, { kind: "no-such-name" }, 512))).toBe("NXDOMAIN");
  expect(rcodeOf(encodeFailure(query, "server-failure"))).toBe("SERVFAIL");
});

test("a packet that is not a query is ignored", () => {
  const response = packet.encode({
    type: "response",
    id: 7,
    questions: [{ type: "A", name: "web" }],
  });
  for (const bytes of [Buffer.alloc(0), Buffer.from("nonsense"), response]) {
    expect(decodeQuery(bytes)).toBeUndefined();
  }
});

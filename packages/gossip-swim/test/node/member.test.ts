import { randomBytes } from "node:crypto";
import { expect, onTestFinished, test } from "vitest";
import {
  createKeyRing,
  startSwimMember,
  type SwimMember,
  type SwimMemberOptions,
} from "../../src/node/index.ts";
import { eventually, HOST } from "./open-sockets.ts";

const listen = { host: HOST, port: 0 };

/** A member on the loopback, closed after the test; patient, because the machine may be busy. */
async function start(options: Partial<SwimMemberOptions> = {}): Promise<SwimMember> {
  const config = { streamTimeoutMs: 30_000, ...options.config };
  const member = await startSwimMember({ name: "a", listen, profile: "local", ...options, config });
  onTestFinished(() => member.close());
  return member;
}

const withKey = (): Partial<SwimMemberOptions> => ({ keyRing: createKeyRing([randomBytes(32)]) });

test.each([
  ["no keys here", {}, withKey(), "this node has no keys"],
  ["no keys there", withKey(), {}, "accepts only encrypted messages"],
  ["other keys", withKey(), withKey(), "no key of this node decrypts"],
  ["another label", { label: "x" }, { label: "y" }, "another label"],
])("a member that cannot join gets the reason: %s", async (_, own, others, reason) => {
  const other = await start(others);
  // An attempt in the background would be refused and counted, too.
  const member = await start({ name: "b", config: { reconnectIntervalMs: Infinity }, ...own });
  await expect(member.driver.join([other.address])).rejects.toMatchObject({
    code: "no-peers",
    message: expect.stringContaining(reason) as string,
  });
  expect(other.driver.members()).toHaveLength(1);
  expect(other.counts().streamsRefused).toBe(1);
});

test("the sender of unreadable data gets the reason, encrypted", async () => {
  const options = withKey();
  const other = await start({ ...options, config: { streamBytesMax: 4096 } });
  const meta = new Uint8Array(500);
  const known = Array.from({ length: 10 }, (_, n) => start({ name: `m${n}`, meta, ...options }));
  const [member, ...others] = await Promise.all(known);
  for (const { address } of others) await member!.driver.join([address]);
  await expect(member!.driver.join([other.address])).rejects.toThrow(
    'the peer reports "the message exceeds 4096 bytes"',
  );
});

test("a member that stops without leaving is declared failed", async () => {
  const [a, b, c] = [await start(), await start({ name: "b" }), await start({ name: "c" })];
  for (const { driver } of [b, c]) await driver.join([a.address]);
  const failed: string[] = [];
  a.driver.subscribe(({ type, member }) => type === "failed" && failed.push(member.name));
  await c.close();
  expect(a.driver.probeNow("c")).toBe(true);
  await eventually(() => failed).toEqual(["c"]);
  // On a busy machine it may be suspect for a moment; it must not die.
  expect(["alive", "suspect"]).toContain(b.driver.member("a")!.state);
});

test("an address without a listener is reported", async () => {
  const gone = await start();
  await gone.close();
  const member = await start({ name: "b" });
  await expect(member.driver.join([gone.address])).rejects.toThrow("ECONNREFUSED");
});

test.each([
  { listen: { host: "0.0.0.0", port: 0 }, advertise: { host: "127.0.0.1", port: 7946 } },
  { listen: { host: "fe80::1%lo", port: 0 } },
  { advertise: { host: "192.0.2.1", port: 7946 }, label: "no key" },
])("beyond loopback, a member needs a key: %j", async (options) => {
  await expect(start(options)).rejects.toThrow("'keyRing'");
});

test("a wildcard address cannot be advertised", async () => {
  const everywhere = { host: "0.0.0.0", port: 0 };
  await expect(start({ listen: everywhere, plaintext: true })).rejects.toMatchObject({
    code: "invalid-argument",
    message: expect.stringContaining("advertise") as string,
  });
  const advertise = { host: "127.0.0.1", port: 7946 };
  const member = await start({ listen: everywhere, advertise, ...withKey() });
  expect(member.driver.members()[0]!.address).toEqual(advertise);
});

test("a message that is too large to encrypt is refused before it is sent", async () => {
  const options = { ...withKey(), config: { streamBytesMax: 64 * 1024 * 1024 } };
  const [a, b] = [await start(options), await start({ name: "b", ...options })];
  await b.driver.join([a.address]);
  const lengths: number[] = [];
  a.driver.subscribeMessages(({ length }) => lengths.push(length));
  const most = 20 * 1024 * 1024 - 128;
  const send = (length: number): boolean =>
    b.driver.sendTo("a", new Uint8Array(length), { reliable: true });
  expect(() => send(most + 1)).toThrow(`1 to ${most} bytes`);
  send(most);
  await eventually(() => lengths).toEqual([most]);
});

test("a cluster changes its key while it gossips, and nothing is refused", async () => {
  const [before, after] = [randomBytes(32), randomBytes(16)];
  const rings = [createKeyRing([before]), createKeyRing([before])] as const;
  const a = await start({ keyRing: rings[0] });
  const b = await start({ name: "b", keyRing: rings[1] });
  await b.driver.join([a.address]);
  for (const step of ["add", "use"] as const) {
    for (const ring of rings) {
      ring[step](after);
      const meta = randomBytes(4);
      a.driver.update({ meta });
      await eventually(() => Buffer.from(b.driver.member("a")!.meta).equals(meta)).toBe(true);
    }
  }
  expect([a.counts().packetsRefused, b.counts().packetsRefused]).toEqual([0, 0]);
});

test("messages reach another member by gossip, in a packet, and over a stream of any length", async () => {
  const options = withKey();
  const [a, b] = [await start(options), await start({ name: "b", ...options })];
  await b.driver.join([a.address]);
  const lengths: number[] = [];
  b.driver.subscribeMessages(({ length }) => lengths.push(length));
  a.driver.broadcast(new Uint8Array(10));
  await eventually(() => lengths).toContain(10);
  a.driver.sendTo("b", new Uint8Array(20));
  await eventually(() => lengths).toContain(20);
  a.driver.sendTo("b", new Uint8Array(300_000), { reliable: true });
  await eventually(() => lengths).toContain(300_000);
  expect(() => a.driver.sendTo("b", new Uint8Array(300_000))).toThrow("1024");
});

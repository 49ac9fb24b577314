// @module-tag serf
import { expect, test } from "vitest";
import type { Address } from "../../../src/address.ts";
import { createKeyRing } from "../../../src/security/key-ring.ts";
import { openPacket, sealPacket } from "../../../src/security/packet.ts";
import { createSecurity, type Security } from "../../../src/security/security.ts";
import { StreamDecryptor } from "../../../src/security/stream-decryptor.ts";
import { sealStream } from "../../../src/security/stream.ts";
import { hex, key32 } from "../../security/vectors.ts";
import { eventually, HOST, openSockets } from "../../node/open-sockets.ts";
import { type SerfAgent, startSerf } from "./serf-agent.ts";

const newKey = new Uint8Array(16).fill(7);
const text = (key: Uint8Array): string => Buffer.from(key).toString("base64");

/** "Are you there, a1?" */
const pingOf = (sequence: number): Uint8Array =>
  Buffer.concat([hex("0082a44e6f6465a26131a55365714e6f"), Buffer.of(sequence)]);

/** Sends pings until one is answered with an ack of the same number, perhaps among gossip. */
async function isAnswered(agent: Address, security: Security): Promise<void> {
  const answers: string[] = [];
  const { sockets } = await openSockets({
    onPacket: (_from, bytes) => {
      const plain = openPacket(bytes, security);
      answers.push(typeof plain === "string" ? plain : Buffer.from(plain).toString("latin1"));
    },
  });
  await eventually(() => {
    sockets.send(agent, sealPacket(pingOf(42), security));
    return answers[0];
  }).toMatch(/\u0002\u0082\u00a7Payload.*SeqNo\*/s);
  await sockets.close();
}

/** An agent that answers in the clear where it does not encrypt. */
async function startPlain(key?: Uint8Array): Promise<SerfAgent & { readonly socket: Address }> {
  const options = { name: "a1", at: HOST, key: key && text(key) };
  const agent = await startSerf(options, "-disable-compression");
  return { ...agent, socket: { host: HOST, port: Number(agent.address.split(":")[1]) } };
}

/** What the agent answers on a stream. */
async function ask(agent: Address, request: Uint8Array, security: Security): Promise<string> {
  const { sockets } = await openSockets();
  const stream = await sockets.dial(agent);
  await stream.send(request);
  const opener = new StreamDecryptor(security, "acceptor");
  let answer = "";
  for await (const chunk of stream.frames) {
    answer += Buffer.from(opener.push(chunk) ?? []).toString("latin1");
  }
  await stream.close();
  return answer;
}

test("an encrypted serf agent answers packets and streams", async () => {
  const { socket: address } = await startPlain(key32);
  const security = createSecurity({ keyRing: createKeyRing([key32]) });
  await isAnswered(address, security);
  const answer = await ask(address, sealStream(pingOf(42), security, "dialer"), security);
  expect(answer).toBe("\u0002\u0082\u00a7Payload\u00c0\u00a5SeqNo*");
  const stranger = createSecurity({ keyRing: createKeyRing([newKey]) });
  const refusal = await ask(address, sealStream(pingOf(42), stranger, "dialer"), security);
  expect(refusal).toMatch(/^\r\u0081\u00a5Error.*No installed keys/s);
});

test("a key is replaced in step with a serf agent", async () => {
  const agent = await startPlain(key32);
  const ring = createKeyRing([key32]);
  const security = createSecurity({ keyRing: ring });
  await agent.run("keys", `-install=${text(newKey)}`);
  await isAnswered(agent.socket, security);
  ring.add(newKey);
  await agent.run("keys", `-use=${text(newKey)}`);
  await isAnswered(agent.socket, security);
  ring.use(newKey);
  await isAnswered(agent.socket, security);
  await agent.run("keys", `-remove=${text(key32)}`);
  ring.remove(key32);
  await isAnswered(agent.socket, security);
  const listed = await agent.run("keys", "-list");
  expect(listed.match(/\S+==?(?= )/g)).toEqual(ring.list());
});

test("a serf agent without keys gets unencrypted messages", async () => {
  const { socket: address } = await startPlain();
  await isAnswered(address, createSecurity());
});

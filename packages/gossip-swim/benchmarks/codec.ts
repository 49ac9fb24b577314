/**
 * How fast the wire format of memberlist is written and read:
 * `node --conditions=@waggle/source benchmarks/codec.ts [FILTER]`. Counts the processor time of
 * this process, so that a busy machine does not matter much.
 */
import { encodeMessage } from "../src/codec/message/encode-message.ts";
import { decodePacket } from "../src/codec/packet/decode-packet.ts";
import { finishPacket } from "../src/codec/packet/finish-packet.ts";
import { packParts } from "../src/codec/packet/pack-parts.ts";
import { encodeStream } from "../src/codec/stream/encode-stream.ts";
import { StreamReader } from "../src/codec/stream/stream-reader.ts";
import type { Announcement, PacketMessage, PushPullMessage } from "../src/codec/wire-messages.ts";

const runMs = 500;
const runs = 5;

interface Row {
  readonly name: string;
  /** Operations that one call counts for. */
  readonly operations: number;
  readonly run: () => unknown;
}

function announcementOf(member: number): Announcement {
  return {
    name: `node-${member}`,
    incarnation: 1 + (member % 9),
    ip: Uint8Array.of(10, 0, member >>> 8, member),
    port: 7946,
    meta: Uint8Array.of(0xff, 0x80),
    versions: Uint8Array.of(1, 5, 2, 2, 5, 4),
    extensions: 0,
  };
}

function cpuMs(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1_000;
}

/** Operations per second in the best of some runs. */
function speedOf({ operations, run }: Row): number {
  let best = 0;
  for (let round = 0; round < runs; round += 1) {
    let calls = 0;
    const start = cpuMs();
    let elapsed = 0;
    while (elapsed < runMs) {
      for (let n = 0; n < Math.ceil(10_000 / operations); n += 1, calls += 1) run();
      elapsed = cpuMs() - start;
    }
    best = Math.max(best, (1_000 * calls * operations) / elapsed);
  }
  return best;
}

const { name, ip, port } = announcementOf(4711);
const messages: Readonly<Record<string, PacketMessage>> = {
  ping: { type: "ping", sequence: 70_000, target: "node-42", source: { name, ip, port } },
  ack: { type: "ack", sequence: 70_000, payload: new Uint8Array(0) },
  suspect: { type: "suspect", name, incarnation: 3, from: "node-42" },
  alive: { type: "alive", announcement: announcementOf(4711) },
};

const rows: Row[] = Object.entries(messages).flatMap(([type, message]) => {
  const bytes = encodeMessage(message);
  return [
    { name: `encode ${type}`, operations: 1, run: () => encodeMessage(message) },
    { name: `decode ${type}`, operations: 1, run: () => decodePacket(bytes) },
  ];
});
const parts = [encodeMessage(messages["ack"]!)];
for (let member = 0; member < 12; member += 1) {
  parts.push(encodeMessage({ type: "alive", announcement: announcementOf(member) }));
}
const packet = packParts(parts);
const withChecksum = finishPacket(packet, { crc: true, compress: false });
const compressed = finishPacket(packet, { crc: true, compress: true });
rows.push(
  { name: "pack 13 parts", operations: 1, run: () => packParts(parts) },
  { name: "unpack 13 parts", operations: 1, run: () => decodePacket(packet) },
  {
    name: `checksum of ${packet.length} B`,
    operations: 1,
    run: () => finishPacket(packet, { crc: true, compress: false }),
  },
  { name: "unpack 13 parts, checksum", operations: 1, run: () => decodePacket(withChecksum) },
  {
    name: `compress ${packet.length} B`,
    operations: 1,
    run: () => finishPacket(packet, { crc: true, compress: true }),
  },
  { name: "unpack 13 parts, compressed", operations: 1, run: () => decodePacket(compressed) },
);

const members = 10_000;
const state: PushPullMessage = {
  type: "push-pull",
  isJoin: false,
  entries: Array.from({ length: members }, (_, member) => ({
    announcement: announcementOf(member),
    state: "alive",
  })),
  userState: new Uint8Array(0),
};
const stateBytes = encodeStream(state, { compress: false });
const chunkBytes = 65_536;

function readState(): unknown {
  const reader = new StreamReader({ bytesMax: stateBytes.length });
  for (let at = 0; at < stateBytes.length; at += chunkBytes) {
    const message = reader.push(stateBytes.subarray(at, at + chunkBytes));
    if (message !== undefined) return message;
  }
  throw new Error("the state has no end");
}

rows.push(
  {
    name: "write a member of a state",
    operations: members,
    run: () => encodeStream(state, { compress: false }),
  },
  { name: "read a member of a state", operations: members, run: readState },
  {
    name: "write one, compressed",
    operations: members,
    run: () => encodeStream(state, { compress: true }),
  },
);

const [filter = ""] = process.argv.slice(2);
for (const row of rows.filter((each) => each.name.includes(filter))) {
  const speed = speedOf(row);
  console.log(
    `${row.name.padEnd(32)}${Math.round(speed).toLocaleString("en").padStart(14)} operations/s${(1e9 / speed).toFixed(0).padStart(8)} ns`,
  );
}

/**
 * What a member of this package costs per packet, beside a bare socket that sends every packet
 * back: by turns the bare one, the sockets alone, a whole member that answers pings, and one that
 * is encrypted. Processor time tells more than packets per second on a machine that is busy; so
 * does whether the memory of the process grows.
 *
 *   pnpm --filter @waggle/gossip-swim bench:packets [ROUNDS]
 */
import { fork, type ChildProcess } from "node:child_process";
import { createSocket } from "node:dgram";
import { once } from "node:events";
import { createKeyRing, startSwimMember } from "@waggle/gossip-swim/node";
import { createSwimSockets } from "../src/node/sockets.ts";
import { encodeMessage } from "../src/codec/message/encode-message.ts";
import { sealPacket } from "../src/security/packet.ts";
import { createSecurity } from "../src/security/security.ts";

const host = "127.0.0.1";
const kinds = ["bare", "sockets", "member", "encrypted"] as const;
type Kind = (typeof kinds)[number];

const ROUND_MS = 2000;
/** Packets on their way at once: few enough that no buffer overflows. */
const WINDOW = 200;

const createRing = () => createKeyRing([new Uint8Array(32)]);

/** A ping, as long as those of members with long names. */
function packetFor(kind: Kind): Uint8Array {
  const source = { name: "server-000001.example.net", ip: Uint8Array.of(0, 0, 0, 0), port: 0 };
  const ping = encodeMessage({ type: "ping", sequence: 70_000, target: "m", source });
  return kind === "encrypted" ? sealPacket(ping, createSecurity({ keyRing: createRing() })) : ping;
}

/** Sends packets back; returns the port. */
async function startEcho(kind: Kind): Promise<number> {
  if (kind === "bare") {
    const socket = createSocket("udp4");
    socket.on("message", (bytes, from) => socket.send(bytes, from.port, from.address));
    socket.bind(0, host);
    await once(socket, "listening");
    return socket.address().port;
  }
  if (kind === "sockets") {
    const sockets = await createSwimSockets({
      host,
      port: 0,
      onConnection: (connection) => connection.destroy(),
      onPacket: (from, bytes) => sockets.send(from, bytes),
    });
    return sockets.address.port;
  }
  const keyRing = kind === "encrypted" ? createRing() : undefined;
  const { address } = await startSwimMember({ name: "m", listen: { host, port: 0 }, keyRing });
  return address.port;
}

interface Result {
  readonly packetsPerSecond: number;
  readonly processorUs: number;
  readonly grownMib: number;
}

async function measure(kind: Kind): Promise<Result> {
  const child = fork(import.meta.filename, [kind], {
    execArgv: ["--conditions=@waggle/source", "--expose-gc"],
  });
  const port = await tell<number>(child, "port");
  const packet = packetFor(kind);
  const socket = createSocket("udp4");
  socket.bind(0, host);
  await once(socket, "listening");
  let echoes = 0;
  socket.on("message", () => {
    echoes += 1;
    socket.send(packet, port, host);
  });
  const fill = (): void => {
    for (let sent = 0; sent < WINDOW; sent += 1) socket.send(packet, port, host);
  };
  fill();
  await sleep(ROUND_MS / 4);
  const startedBytes = await tell<number>(child, "memory");
  const [startedAt, before, startUs] = [
    performance.now(),
    echoes,
    await tell<number>(child, "time"),
  ];
  await sleep(ROUND_MS);
  const count = echoes - before;
  const usedUs = (await tell<number>(child, "time")) - startUs;
  const tookMs = performance.now() - startedAt;
  const grownMib = ((await tell<number>(child, "memory")) - startedBytes) / 1_048_576;
  socket.close();
  child.kill();
  return { packetsPerSecond: (count / tookMs) * 1000, processorUs: usedUs / count, grownMib };
}

async function tell<T>(child: ChildProcess, question: string): Promise<T> {
  child.send(question);
  const [answer] = (await once(child, "message")) as [T];
  return answer;
}

const sleep = (ms: number): Promise<void> => new Promise((resolve) => setTimeout(resolve, ms));

const median = (values: readonly number[]): number =>
  values.toSorted((a, b) => a - b)[Math.floor(values.length / 2)]!;

async function compare(rounds: number): Promise<void> {
  const results = new Map<Kind, Result[]>(kinds.map((kind) => [kind, []]));
  for (let round = 0; round < rounds; round += 1) {
    for (const kind of kinds) results.get(kind)!.push(await measure(kind));
  }
  for (const [kind, all] of results) {
    const perSecond = median(all.map((result) => result.packetsPerSecond));
    const us = median(all.map((result) => result.processorUs));
    const grown = median(all.map((result) => result.grownMib));
    console.log(
      `${kind.padEnd(10)} ${perSecond.toFixed(0).padStart(7)} packets/s back and forth, ` +
        `${us.toFixed(1)} µs of processor time each, ${grown.toFixed(0)} MiB more at the end`,
    );
  }
}

const [argument = "5"] = process.argv.slice(2);
const kind = kinds.find((each) => each === argument);
if (kind === undefined) await compare(Number(argument));
else {
  const port = startEcho(kind);
  process.on("message", (question) => {
    const { user, system } = process.cpuUsage();
    if (question === "time") process.send?.(user + system);
    else if (question === "memory") {
      globalThis.gc?.();
      process.send?.(process.memoryUsage().heapUsed + process.memoryUsage().external);
    } else void port.then((chosen) => process.send?.(chosen));
  });
}

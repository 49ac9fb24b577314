import { execFileSync } from "node:child_process";
import { createSocket, type Socket as UdpSocket } from "node:dgram";
import { once } from "node:events";
import { mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { type AddressInfo, connect, createServer, type Socket } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import {
  createAuthority,
  createCertificateRequest,
  issueCertificate,
} from "@waggle/swarm-identity";
import { onTestFinished } from "vitest";
import {
  type Address,
  createRelay,
  type Listener,
  type Relay,
  type RelayCredentials,
  type RelayOptions,
  type Target,
} from "../src/index.ts";

/** A loopback address that no other test uses at the same time. */
export const HOST: string = process.env["TEST_HOST"] ?? "127.0.0.1";
export const WEB: Listener = { id: "web", protocol: "tcp", host: HOST, port: 0, pool: "web" };
export const UDP: Listener = { ...WEB, id: "udp", protocol: "udp" };

const ROOT = createAuthority();

export function credentialsOf(nodeId: string, issuer = ROOT): RelayCredentials {
  const { request, key } = createCertificateRequest();
  const certificate = issueCertificate(issuer, request, { organization: "o", role: "r", nodeId });
  return { certificate, key, roots: [ROOT.certificate] };
}

export function temporaryDirectory(): string {
  const directory = mkdtempSync(join(tmpdir(), "relay-test-"));
  onTestFinished(() => rmSync(directory, { recursive: true, force: true }));
  return directory;
}

/** A relay until the end of the test. */
export async function openRelay(options: Partial<RelayOptions> = {}): Promise<Relay> {
  const { directory = temporaryDirectory() } = options;
  const relay = await createRelay({ processesMax: 1, ...options, directory });
  onTestFinished(() => relay.close({ keep: false }));
  return relay;
}

export function target(id: string, address: Address, more: Partial<Target> = {}): Target {
  return { id, protocol: "tcp", pool: "web", ready: true, address, ...more };
}

export interface Route {
  /** The relay with the listeners `WEB` and `UDP`. */
  readonly entry: Relay;
  /** The relay that connects to the targets. */
  readonly exit: Relay;
  readonly port: number;
  readonly udpPort: number;
  readonly put: (...targets: Target[]) => Promise<void>;
}

/** One relay, or the relay `entry` with targets behind the relay `exit`. */
export async function openRoute(
  hops: 1 | 2,
  listener: Listener = WEB,
  exitOptions: Partial<RelayOptions> = {},
): Promise<Route> {
  const peerAddress = { host: HOST, port: 0 };
  const entry = await openRelay({ peerAddress });
  const exit = hops === 1 ? entry : await openRelay({ peerAddress, ...exitOptions });
  await entry.apply({ listeners: { put: [listener, UDP] } });
  if (hops === 2) {
    await entry.setCredentials(credentialsOf("entry"));
    await exit.setCredentials(credentialsOf("exit"));
    await exit.apply({ peers: { put: [{ id: "entry" }] } });
  }
  const put = async (...targets: Target[]): Promise<void> => {
    await exit.apply({ targets: { put: targets } });
    if (hops === 1) return;
    await entry.apply({
      peers: { put: [{ id: "exit", address: { host: HOST, port: exit.peerPort! } }] },
      targets: { put: targets.map((each) => ({ ...each, address: undefined, peer: "exit" })) },
    });
  };
  return { entry, exit, port: entry.portOf("web")!, udpPort: entry.portOf("udp")!, put };
}

/** A TCP server until the end of the test. */
export async function serve(
  handle: (socket: Socket) => void,
  port = 0,
): Promise<Address & { readonly close: () => void }> {
  const sockets = new Set<Socket>();
  const server = createServer({ allowHalfOpen: true }, (socket) => {
    sockets.add(socket.on("error", () => undefined));
    handle(socket);
  });
  await once(server.listen(port, HOST), "listening");
  const close = (): void => {
    server.close();
    for (const socket of sockets) socket.destroy();
  };
  onTestFinished(close);
  return { host: HOST, port: (server.address() as AddressInfo).port, close };
}

/** A target that answers each connection with its id. */
export async function named(id: string): Promise<Target> {
  return target(id, await serve((socket) => socket.resume().end(id)));
}

export async function echoing(id = "echo"): Promise<Target> {
  return target(id, await serve((socket) => socket.pipe(socket)));
}

/** An address that refuses connections: its port belongs to a client's socket. */
export async function refusing(): Promise<Address> {
  const socket = await dial((await serve(() => undefined)).port, { localAddress: HOST });
  return { host: HOST, port: socket.localPort! };
}

export async function dial(port: number, options: object = {}): Promise<Socket> {
  const socket = connect({ host: HOST, port, allowHalfOpen: true, ...options });
  onTestFinished(() => void socket.destroy());
  await once(socket, "connect");
  return socket.on("error", () => undefined);
}

/** Sends the data and the end, and resolves with the whole answer. */
export function exchange(port: number, data: string | Buffer = "?"): Promise<Buffer> {
  return new Promise((resolve, reject) => {
    const chunks: Buffer[] = [];
    connect({ host: HOST, port })
      .on("data", (chunk: Buffer) => chunks.push(chunk))
      .on("error", reject)
      .on("close", () => resolve(Buffer.concat(chunks)))
      .end(data);
  });
}

/** The answers to connections one after the other, sorted. */
export async function answers(port: number, count: number): Promise<string[]> {
  const texts: string[] = [];
  while (texts.length < count) texts.push(String(await exchange(port)));
  return texts.sort();
}

/** Sends a short text, and resolves with the next bytes. */
export async function say(socket: Socket, text: string): Promise<string> {
  socket.write(text);
  return String((await once(socket, "data"))[0]);
}

export async function errorCodeOf(socket: Socket): Promise<string | undefined> {
  const [error] = (await once(socket.resume(), "error")) as [NodeJS.ErrnoException];
  return error.code;
}

export async function udpSocket(): Promise<UdpSocket> {
  const socket = createSocket("udp4");
  await once(socket.bind(0, HOST), "listening");
  onTestFinished(() => void socket.close());
  return socket;
}

/** A command for a relay whose processes `pidsOf` finds by `mark`. */
export function markedCommand(mark: string): [string, ...string[]] {
  const isBuilt = !process.execArgv.includes("--conditions=@waggle/source");
  const main = isBuilt ? "../dist/server/main.js" : "../src/server/main.ts";
  return [process.execPath, new URL(main, import.meta.url).pathname, mark];
}

export function pidsOf(mark: string): number[] {
  return listProcesses()
    .filter((line) => line.endsWith(` ${mark}`))
    .map((line) => Number.parseInt(line));
}

/** The id and the arguments of each process. Linux may have no `ps`. */
function listProcesses(): string[] {
  if (process.platform !== "linux") {
    return execFileSync("ps", ["-Aww", "-o", "pid=,args="], { encoding: "utf8" }).split("\n");
  }
  const pids = readdirSync("/proc").filter((name) => /^\d+$/.test(name));
  return pids.flatMap((pid) => {
    try {
      return `${pid} ${readFileSync(`/proc/${pid}/cmdline`, "utf8").replaceAll("\0", " ").trim()}`;
    } catch {
      // It has ended in the meantime.
      return [];
    }
  });
}

import { readFile } from "node:fs/promises";
import { endianness } from "node:os";

/**
 * One end of a TCP socket. An IPv4 address has dots, even if it is mapped to IPv6. Other addresses
 * are 32 hex digits.
 */
interface SocketEnd {
  readonly host: string;
  readonly port: number;
}

/** A TCP socket as Linux lists it. */
export interface TcpSocket {
  readonly local: SocketEnd;
  readonly remote: SocketEnd;
  /** `open`: it is connected, or still has data to send after its close. */
  readonly state: "listening" | "open" | "closing";
}

const ROW = /^ *\d+: (\w+):(\w{4}) (\w+):(\w{4}) (\w{2}) /gm;

const LISTENING_ROW = /^ *\d+: (\w+):(\w{4}) \S+ 0A(?: +\S+){5} +(\d+)/gm;

/** The kernel's numbers for ESTABLISHED, SYN_RECV, FIN_WAIT1 and LISTEN. */
const STATES: Readonly<Record<string, TcpSocket["state"]>> = {
  "01": "open",
  "03": "open",
  "04": "open",
  "0A": "listening",
};

/**
 * The TCP sockets in the network namespace of a process. Empty if the system does not list them.
 * Never rejects.
 */
export async function readTcpSockets(pid: number | "self"): Promise<readonly TcpSocket[]> {
  return parseTcpSockets(await readTables(pid));
}

/** Like {@link readTcpSockets}, but only the listening ones, each with its inode. */
export async function readTcpListeners(
  pid: number,
): Promise<readonly (SocketEnd & { readonly inode: string })[]> {
  const rows = (await readTables(pid)).matchAll(LISTENING_ROW);
  return Array.from(rows, ([, host, port, inode = ""]) => ({ ...endOf(host, port), inode }));
}

async function readTables(pid: number | "self"): Promise<string> {
  const read = (name: string): Promise<string> =>
    readFile(`/proc/${pid}/net/${name}`, "latin1").catch(() => "");
  return (await read("tcp")) + (await read("tcp6"));
}

/** Parses the text of `/proc/net/tcp` or `/proc/net/tcp6`. */
export function parseTcpSockets(table: string): readonly TcpSocket[] {
  return Array.from(table.matchAll(ROW), ([, host, port, remoteHost, remotePort, state = ""]) => ({
    local: endOf(host, port),
    remote: endOf(remoteHost, remotePort),
    state: STATES[state] ?? "closing",
  }));
}

/** Whether the socket accepts connections from other hosts. */
export function isPublicListener({ state, local: { host } }: TcpSocket): boolean {
  return state === "listening" && !isLoopback(host);
}

/** Whether the address of a socket is one of the loopback device. */
export function isLoopback(host: string): boolean {
  return /^(?:127\.|0{31}1$)/.test(host);
}

/**
 * Parses a socket address. The kernel prints an address in words of four bytes, in the byte order
 * of the machine.
 */
function endOf(address = "", port = ""): SocketEnd {
  const bytes = Buffer.from(address, "hex");
  if (endianness() === "LE" && bytes.length % 4 === 0) bytes.swap32();
  const hex = bytes.toString("hex");
  const isIpv4 = bytes.length === 4 || /^0{20}ffff/.test(hex);
  return { host: isIpv4 ? bytes.subarray(-4).join(".") : hex, port: Number.parseInt(port, 16) };
}

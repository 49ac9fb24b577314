import { execFile } from "node:child_process";
import { once } from "node:events";
import { readlinkSync, realpathSync } from "node:fs";
import { readFile, rm } from "node:fs/promises";
import { connect as connectTcp } from "node:net";
import { join } from "node:path";
import { connect, createSecureContext, type TLSSocket } from "node:tls";
import { promisify } from "node:util";
import { allPids, residentKib, statusOf } from "../../support/processes.ts";
import { p99 } from "../figures.ts";
import { HOST } from "../relay/nginx.ts";

/** Each with the arguments of h2load: 64 requests at a time. */
export const LOADS = { "HTTP/1.1": ["--h1", "-c64"], "HTTP/2": ["-c16", "-m4"] } as const;

export interface Figures {
  readonly perSecond: number;
  readonly p99Ms: number;
  /** Of the proxy's processes, for one request. */
  readonly cpuMicroseconds: number;
}

/** @throws if a request fails. */
export async function runLoad(
  { port, folder }: { readonly port: number; readonly folder: string },
  args: readonly string[],
): Promise<Figures> {
  const log = join(folder, "requests.tsv");
  const before = usageOf(folder).cpuMs;
  const { stdout } = await promisify(execFile)(
    "h2load",
    [...args, `--log-file=${log}`, `--connect-to=${HOST}:${port}`, `https://localhost:${port}/`],
    { timeout: 60_000 },
  );
  const cpuMs = usageOf(folder).cpuMs - before;
  // Each line has the start, the status, and the microseconds of a request.
  const requests = (await readFile(log, "utf8"))
    .trim()
    .split("\n")
    .map((line) => line.split("\t"));
  await rm(log);
  if (!stdout.includes(" 0 failed, 0 errored") || requests.some(([, status]) => status !== "200"))
    throw new Error(`requests failed:\n${stdout}`);
  return {
    perSecond: Number(/([\d.]+) req\/s/.exec(stdout)?.[1]),
    p99Ms: p99(requests.map(([, , microseconds]) => Number(microseconds))) / 1_000,
    cpuMicroseconds: (cpuMs * 1_000) / requests.length,
  };
}

/** Processor time and resident memory of the processes that run in the folder. */
export function usageOf(folder: string): { cpuMs: number; megabytes: number } {
  const usage = { cpuMs: 0, megabytes: 0 };
  const path = realpathSync(folder);
  for (const pid of allPids()) {
    try {
      if (readlinkSync(`/proc/${pid}/cwd`) !== path) continue;
      usage.cpuMs += statusOf(pid)?.cpuMs ?? 0;
      usage.megabytes += (residentKib(pid) ?? 0) / 1_000;
    } catch {
      // It has ended, or belongs to another user.
    }
  }
  return usage;
}

const secureContext = createSecureContext();

/** A connection from this address that has had one request. */
export async function openIdle(
  port: number,
  host: string,
  localAddress: string,
): Promise<TLSSocket> {
  const socket = connect({
    socket: connectTcp({ host: HOST, port, localAddress }),
    servername: host,
    secureContext,
    rejectUnauthorized: false,
  });
  socket.on("error", () => undefined).write(`GET / HTTP/1.1\r\nHost: ${host}\r\n\r\n`);
  const answer = String(await once(socket, "data", { signal: AbortSignal.timeout(30_000) }));
  if (answer.startsWith("HTTP/1.1 200 ")) return socket;
  socket.destroy();
  throw new Error(`${host} answered ${answer}`);
}

import { execFile } from "node:child_process";
import { once } from "node:events";
import { readlinkSync, realpathSync } from "node:fs";
import { readFile, rm } from "node:fs/promises";
import { connect as connectHttp2 } from "node:http2";
import { connect as connectTcp } from "node:net";
import { join } from "node:path";
import { connect, createSecureContext } from "node:tls";
import { promisify } from "node:util";
import { allPids, readProc, statusOf } from "../../support/processes.ts";
import { p99 } from "../figures.ts";
import { HOST } from "../relay/nginx.ts";

/** Each with the arguments of h2load: 64 requests at a time. */
export const LOADS = { "HTTP/1.1": ["--h1", "-c64"], "HTTP/2": ["-c16", "-m4"] } as const;

export interface Figures {
  readonly perSecond: number;
  readonly p99Ms: number;
  /** Of the proxy's processes, for one request. */
  readonly cpuMicroseconds: number;
  /** Of one response, as it is sent. */
  readonly bodyBytes: number;
  /** At the end of the load; see {@link usageOf}. */
  readonly megabytes: number;
  readonly fileMegabytes: number;
}

/** @throws if a request fails. */
export async function runLoad(
  { port, folder }: { readonly port: number; readonly folder: string },
  args: readonly string[],
  path = "/",
): Promise<Figures> {
  const log = join(folder, "requests.tsv");
  const before = usageOf(folder).cpuMs;
  const { stdout } = await promisify(execFile)(
    "h2load",
    // Some machines prefer a curve whose handshakes take several times as long.
    [
      ...args,
      "--groups=X25519",
      `--log-file=${log}`,
      `--connect-to=${HOST}:${port}`,
      `https://localhost:${port}${path}`,
    ],
    { timeout: 60_000 },
  );
  const { cpuMs, ...memory } = usageOf(folder);
  // Each line has the start, the status, and the microseconds of a request.
  const requests = (await readFile(log, "utf8"))
    .trim()
    .split("\n")
    .map((line) => line.split("\t"));
  await rm(log);
  if (!stdout.includes(" 0 failed, 0 errored") || requests.some(([, status]) => status !== "200")) {
    throw new Error(`requests failed:\n${stdout}`);
  }
  return {
    perSecond: Number(/([\d.]+) req\/s/.exec(stdout)?.[1]),
    p99Ms: p99(requests.map(([, , microseconds]) => Number(microseconds))) / 1_000,
    cpuMicroseconds: ((cpuMs - before) * 1_000) / requests.length,
    bodyBytes: Number(/\((\d+)\) data/.exec(stdout)?.[1]) / requests.length,
    ...memory,
  };
}

/**
 * Processor time and proportional set size of the processes that run in the folder. `fileMegabytes`
 * is the part for their programs.
 */
export function usageOf(folder: string) {
  const usage = { cpuMs: 0, megabytes: 0, fileMegabytes: 0 };
  const path = realpathSync(folder);
  for (const pid of allPids()) {
    try {
      if (readlinkSync(`/proc/${pid}/cwd`) !== path) continue;
      usage.cpuMs += statusOf(pid)?.cpuMs ?? 0;
      const sizes = readProc(pid, "smaps_rollup");
      usage.megabytes += Number(/^Pss:\s+(\d+)/m.exec(sizes)?.[1] ?? 0) / 1_000;
      usage.fileMegabytes += Number(/^Pss_File:\s+(\d+)/m.exec(sizes)?.[1] ?? 0) / 1_000;
    } catch {
      // It has ended, or belongs to another user.
    }
  }
  return usage;
}

const secureContext = createSecureContext();

export type Version = keyof typeof LOADS;

/** A TLS connection with a proxy. */
export interface Visitor extends Disposable {
  /** Sends a request. Rejects without status 200, and if the connection was closed. */
  readonly ask: () => Promise<void>;
}

export function openVisitor(
  port: number,
  { host, localAddress, version }: { host: string; localAddress: string; version: Version },
): Visitor {
  const socket = connect({
    socket: connectTcp({ host: HOST, port, localAddress }),
    servername: host,
    ALPNProtocols: [version === "HTTP/2" ? "h2" : "http/1.1"],
    secureContext,
    rejectUnauthorized: false,
  }).on("error", () => undefined);
  const session =
    version === "HTTP/2"
      ? connectHttp2(`https://${host}`, { createConnection: () => socket }).on(
          "error",
          () => undefined,
        )
      : undefined;
  const statusOfAnswer = async (signal: AbortSignal): Promise<unknown> => {
    if (session !== undefined) {
      const [head] = (await once(session.request().resume(), "response", { signal })) as [
        Record<string, unknown>,
      ];
      return head[":status"];
    }
    socket.write(`GET / HTTP/1.1\r\nHost: ${host}\r\n\r\n`);
    return Number(String(await once(socket, "data", { signal })).split(" ")[1]);
  };
  return {
    ask: async () => {
      if (socket.destroyed) throw new Error(`the connection with ${host} was closed`);
      const status = await statusOfAnswer(AbortSignal.timeout(30_000));
      if (status !== 200) throw new Error(`${host} answered with status ${String(status)}`);
    },
    [Symbol.dispose]: () => void socket.destroy(),
  };
}

import { execFile } from "node:child_process";
import { chmod, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { promisify } from "node:util";

const FILE_MEGABYTES = 4;
/** Socket errors per request that still leave a usable rate. */
const ERROR_SHARE_MAX = 0.01;

/** Each with the arguments of wrk. */
export const LOADS = [
  { name: "requests, keep-alive", unit: "/s", path: "/", args: ["-c64"] },
  { name: "requests, new connections", unit: "/s", path: "/close", args: ["-c32"] },
  { name: "bytes", unit: " MiB/s", path: "/file", args: ["-c8"] },
] as const;

/** Writes the files of {@link site}. */
export async function writeSiteFiles(directory: string): Promise<void> {
  // The workers of an nginx that root starts have another user.
  await chmod(directory, 0o755);
  await writeFile(join(directory, "file"), Buffer.alloc(FILE_MEGABYTES * 2 ** 20, "waggle"));
}

/** The block `http` of an nginx that serves all loads. */
export function site(listen: string, directory: string, page = "hello"): string {
  const folders = ["client_body", "proxy", "fastcgi", "uwsgi", "scgi"];
  return `http {
    ${folders.map((name) => `${name}_temp_path ${join(directory, name)};`).join(" ")}
    access_log off; sendfile on; keepalive_requests 1000000;
    server {
      ${listen}; root ${directory};
      location = / { return 200 "${page}"; }
      location = /close { keepalive_timeout 0; return 200 "hello"; }
    }
  }`;
}

/** Runs wrk against `HOST:PORT`. `launcher` is a command that starts it, such as on a test host. */
export async function rateOf(
  server: string,
  load: (typeof LOADS)[number],
  seconds: number,
  launcher: readonly string[] = [],
): Promise<number> {
  const url = `http://${server}${load.path}`;
  const [file = "", ...args] = [
    ...launcher,
    "wrk",
    "-t1",
    `-d${seconds}s`,
    "--timeout=10s",
    ...load.args,
    url,
  ];
  const { stdout } = await promisify(execFile)(file, args);
  const { perSecond, socketErrors } = readWrkOutput(stdout);
  if (socketErrors > 0) console.error(`${load.name} to ${url}: ${socketErrors} socket errors`);
  return load.path === "/file" ? perSecond * FILE_MEGABYTES : perSecond;
}

/** @throws if so many requests failed that the rate is meaningless. */
export function readWrkOutput(output: string): { perSecond: number; socketErrors: number } {
  const numberIn = (pattern: RegExp): number => Number(pattern.exec(output)?.[1]);
  const counts = /Socket errors:.*/.exec(output)?.[0].match(/\d+/g) ?? [];
  const socketErrors = counts.map(Number).reduce((sum, count) => sum + count, 0);
  const requests = numberIn(/(\d+) requests in/);
  // Each connection may fail once, as at the end of a run.
  const allowed = numberIn(/(\d+) connections/) + requests * ERROR_SHARE_MAX;
  const isUsable = socketErrors <= allowed && !output.includes("Non-2xx");
  if (!isUsable) throw new Error(`too many requests failed:\n${output}`);
  return { perSecond: numberIn(/Requests\/sec:\s*([\d.]+)/), socketErrors };
}

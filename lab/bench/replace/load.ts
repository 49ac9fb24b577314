// load.ts HOST…: sends requests for blog.test to all hosts at a steady rate, and repeats none. For
// each line on standard input, it prints a `Tally` as JSON. After the line `end`, it first waits
// for all requests, and compares its uploads with the stored ones.
import { once } from "node:events";
import { Agent, type IncomingMessage, request } from "node:http";
import { createInterface } from "node:readline";
import { text } from "node:stream/consumers";
import { setTimeout as sleep } from "node:timers/promises";

/** The results since the last tally. */
export interface Tally {
  answered: number;
  /** The longest time of a request that the server answers at once. */
  longestMs: number;
  readonly failures: string[];
}

interface Kind {
  readonly name: string;
  readonly pauseMs: number;
  readonly agent: Agent | false;
  readonly upload?: { readonly bytes: number; readonly takesSeconds: number };
}

const kept = new Agent({ keepAlive: true });
const small = { bytes: 1_000, takesSeconds: 0 };
const KINDS: readonly Kind[] = [
  { name: "GET, keep-alive", pauseMs: 200, agent: kept },
  { name: "GET, new connection", pauseMs: 400, agent: false },
  { name: "POST, keep-alive", pauseMs: 1_000, agent: kept, upload: small },
  { name: "POST, new connection", pauseMs: 1_000, agent: false, upload: small },
  { name: "POST of 1 MB", pauseMs: 4_000, agent: kept, upload: { ...small, bytes: 1_000_000 } },
  { name: "POST of 4 s", pauseMs: 3_000, agent: kept, upload: { ...small, takesSeconds: 4 } },
];
const TIMEOUT_MS = 60_000;

const hosts = process.argv.slice(2);
const underWay = new Set<Promise<void>>();
let uploads = 0;
let isEnding = false;
let tally: Tally = { answered: 0, longestMs: 0, failures: [] };

async function ask(host: string, path: string, agent: Agent | false, body?: string) {
  const method = body === undefined ? "GET" : "POST";
  const signal = AbortSignal.timeout(TIMEOUT_MS);
  const sent = request({ host, path, method, agent, signal, headers: { host: "blog.test" } });
  const [response] = (await once(sent.end(body), "response")) as [IncomingMessage];
  sent.on("error", () => undefined);
  const answer = await text(response);
  if (response.statusCode !== 200) throw new Error(`${response.statusCode} ${answer.trim()}`);
  return answer;
}

async function send(host: string, { name, agent, upload }: Kind): Promise<void> {
  const startMs = performance.now();
  const body = upload && `${uploads++}\n${"x".repeat(upload.bytes)}`;
  try {
    await ask(host, upload ? `/cgi-bin/store?${upload.takesSeconds}` : "/", agent, body);
    tally.answered += 1;
    const tookMs = upload?.takesSeconds ? 0 : Math.round(performance.now() - startMs);
    tally.longestMs = Math.max(tally.longestMs, tookMs);
  } catch (error) {
    tally.failures.push(`${name}: ${(error as Error).message}`);
  }
}

async function end(): Promise<void> {
  isEnding = true;
  await Promise.all(underWay);
  const stored = (await ask(hosts[0]!, "/cgi-bin/names", false)).trim().split("\n");
  const distinct = new Set(stored).size;
  if (stored.length !== uploads || distinct !== uploads) {
    tally.failures.push(`${uploads} uploads, ${stored.length} stored, ${distinct} distinct`);
  }
}

async function keepSending(host: string, kind: Kind): Promise<void> {
  // Clients in step would overflow the server's listen queue without any deployment.
  await sleep(Math.random() * kind.pauseMs);
  while (!isEnding) {
    const sent = send(host, kind).finally(() => underWay.delete(sent));
    underWay.add(sent);
    await sleep(kind.pauseMs * (0.5 + Math.random()));
  }
}

for (const host of hosts) for (const kind of KINDS) void keepSending(host, kind);
for await (const line of createInterface({ input: process.stdin })) {
  if (line === "end") await end();
  console.log(JSON.stringify(tally));
  tally = { answered: 0, longestMs: 0, failures: [] };
}
process.exit();

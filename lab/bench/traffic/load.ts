// load.ts HOST PORT: sends requests of all kinds. For each line on standard input, it waits for the
// requests under way, and prints a `Tally` of those since the previous line as JSON.
import { createInterface } from "node:readline";
import { setTimeout as sleep } from "node:timers/promises";
import { type Client, CLIENTS, type Target } from "./clients.ts";

/** Times are Unix milliseconds. */
export interface Failure {
  readonly kind: string;
  readonly sentMs: number;
  readonly endedMs: number;
  /** `timeout` if there was neither an answer nor an error. */
  readonly reason: string;
}

export interface Tally {
  answered: number;
  readonly failures: Failure[];
}

const CLIENTS_PER_KIND = 8;
/**
 * Between two requests of a client. New connections are rarer, because each one uses a port for a
 * minute.
 */
const PAUSE_MS: Readonly<Record<string, number>> = { "new connection": 40 };
const PAUSE_MS_DEFAULT = 6;
/**
 * A UDP client does not wait longer than this before its next datagram. A later answer still
 * counts.
 */
const UDP_WAIT_MS = 100;
const TIMEOUT_MS = 10_000;

const [host = "", port = ""] = process.argv.slice(2);
const underWay = new Set<Promise<void>>();
let tally: Tally = { answered: 0, failures: [] };

async function request(kind: string, client: Client, counted: Tally): Promise<void> {
  const sentMs = Date.now();
  const late = new AbortController();
  const timer = setTimeout(() => late.abort(), TIMEOUT_MS);
  try {
    await client(late.signal);
    counted.answered += 1;
  } catch (error) {
    const reason = late.signal.aborted ? "timeout" : (error as Error).message;
    counted.failures.push({ kind, sentMs, endedMs: Date.now(), reason });
  }
  clearTimeout(timer);
}

/** Connects again for each tally, so that each event finds long-lived connections to all tasks. */
async function keepSending(kind: string, create: (target: Target) => Client): Promise<never> {
  for (;;) {
    const ended = new AbortController();
    const client = create({ host, port: Number(port), ended: ended.signal });
    const requests: Promise<void>[] = [];
    for (const own = tally; own === tally;) {
      const sent = request(kind, client, own);
      requests.push(sent);
      underWay.add(sent);
      void sent.then(() => underWay.delete(sent));
      await (kind === "UDP" ? Promise.race([sent, sleep(UDP_WAIT_MS)]) : sent);
      await sleep(PAUSE_MS[kind] ?? PAUSE_MS_DEFAULT);
    }
    void Promise.all(requests).then(() => ended.abort());
  }
}

async function report(): Promise<void> {
  const ended = tally;
  tally = { answered: 0, failures: [] };
  await Promise.all(underWay);
  console.log(JSON.stringify(ended));
}

for (const [kind, create] of Object.entries(CLIENTS)) {
  for (let at = 0; at < CLIENTS_PER_KIND; at += 1) void keepSending(kind, create);
}
createInterface({ input: process.stdin })
  .on("line", () => void report())
  .on("close", () => process.exit());

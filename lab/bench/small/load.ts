// load.ts HOST…: sends HTTPS requests for shop.test to all hosts, and repeats none. For each line
// on standard input, it prints a `Tally` as JSON. After the line `end`, it first waits for all
// requests.
import { once } from "node:events";
import type { IncomingMessage } from "node:http";
import { Agent, request } from "node:https";
import { createInterface } from "node:readline";
import { text } from "node:stream/consumers";
import { setTimeout as sleep } from "node:timers/promises";

/** The results since the last tally. */
export interface Tally {
  answered: number;
  orders: number;
  longestMs: number;
  readonly failures: string[];
}

const NAME = "shop.test";
/** The swarm's own authority signs the certificate of a name that ends with `.test`. */
const TLS = { servername: NAME, rejectUnauthorized: false };
const kept = new Agent({ keepAlive: true });
/** Each host gets these clients. A client waits for its answer, and then pauses. */
const CLIENTS = [
  ...Array.from({ length: 4 }, () => ({ pauseMs: 100, agent: kept, order: undefined })),
  { pauseMs: 300, agent: false, order: undefined },
  { pauseMs: 2_000, agent: kept, order: "honey" },
] as const;

const emptyTally = (): Tally => ({ answered: 0, orders: 0, longestMs: 0, failures: [] });
let tally = emptyTally();
let isEnding = false;

async function ask(host: string, { agent, order }: (typeof CLIENTS)[number]): Promise<void> {
  const [method, path] = order === undefined ? ["GET", "/"] : ["POST", "/orders"];
  const signal = AbortSignal.timeout(60_000);
  const sent = request({ ...TLS, host, path, method, agent, signal, headers: { host: NAME } });
  const [response] = (await once(sent.end(order), "response")) as [IncomingMessage];
  sent.on("error", () => undefined);
  const answer = (await text(response)).replaceAll(/\s+/g, " ").slice(0, 120);
  if (response.statusCode! >= 300) throw new Error(`${method}: ${response.statusCode} ${answer}`);
}

async function keepAsking(host: string, client: (typeof CLIENTS)[number]): Promise<void> {
  while (!isEnding) {
    await sleep(client.pauseMs * (0.5 + Math.random()));
    const startMs = performance.now();
    try {
      await ask(host, client);
      tally.answered += 1;
      if (client.order !== undefined) tally.orders += 1;
      tally.longestMs = Math.max(tally.longestMs, Math.round(performance.now() - startMs));
    } catch (error) {
      tally.failures.push((error as Error).message);
    }
  }
}

const hosts = process.argv.slice(2);
const asking = hosts.flatMap((host) => CLIENTS.map((client) => keepAsking(host, client)));
for await (const line of createInterface({ input: process.stdin })) {
  isEnding = line === "end";
  if (isEnding) await Promise.all(asking);
  console.log(JSON.stringify(tally));
  tally = emptyTally();
}
process.exit();

/**
 * Sends requests to a published port and to a route on each host, each over a new connection. For
 * each line of input, it waits for those under way, and prints a `Tally` for both kinds as JSON.
 *
 *   requests.ts PORT ROUTE_HOST ADDRESS...
 */
import { createInterface } from "node:readline";
import { sendRequest } from "../../support/send-request.ts";

export interface Tally {
  sent: number;
  slowestMs: number;
  /** The number of lost requests for each reason. */
  readonly lost: Record<string, number>;
}

/** Between two requests of a kind to one host. A request does not wait for the previous one. */
const PAUSE_MS = 200;
const TIMEOUT_MS = 10_000;

const [port, routeHost, ...addresses] = process.argv.slice(2);
const KINDS = { port: { port }, route: { port: 80, headers: { host: routeHost } } };
const newTally = (): Tally => ({ sent: 0, slowestMs: 0, lost: {} });
const underWay = new Set<Promise<void>>();
let tallies = { port: newTally(), route: newTally() };

async function request(kind: keyof typeof KINDS, host: string): Promise<void> {
  const [tally, sentMs] = [tallies[kind], performance.now()];
  const signal = AbortSignal.timeout(TIMEOUT_MS);
  tally.sent += 1;
  const failure = await sendRequest({ ...KINDS[kind], host, agent: false, signal }, "GET /").then(
    ({ status }) => (status === 200 ? undefined : `status ${status}`),
    (error: unknown) => (signal.aborted ? "timeout" : String(error)),
  );
  if (failure === undefined) {
    tally.slowestMs = Math.max(tally.slowestMs, performance.now() - sentMs);
  } else tally.lost[failure] = (tally.lost[failure] ?? 0) + 1;
}

async function report(): Promise<void> {
  const ended = tallies;
  tallies = { port: newTally(), route: newTally() };
  await Promise.all(underWay);
  console.log(JSON.stringify(ended));
}

setInterval(() => {
  for (const sent of addresses.flatMap((host) => [request("port", host), request("route", host)])) {
    underWay.add(sent);
    void sent.then(() => underWay.delete(sent));
  }
}, PAUSE_MS);
createInterface({ input: process.stdin })
  .on("line", () => void report())
  .on("close", () => process.exit());

// https-load.mjs ROOT HOST ADDRESS...: sends GET and POST requests for the host name to each
// address. Port 9000 has what it saw as JSON, and records each request for /report?TIME. A request
// for /slow lets the clients pause longer between their requests, until one for /fast.
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { createServer } from "node:http";
import { Agent, request } from "node:https";
import { text } from "node:stream/consumers";
import { setTimeout as sleep } from "node:timers/promises";

const [root, servername, ...addresses] = process.argv.slice(2);
const tls = { ca: readFileSync(root), servername, headers: { host: servername } };
const clients = addresses.flatMap((address) =>
  ["GET", "GET", "POST"].map((method) => ({ address, method, failures: [] })),
);
const reports = [];
const PAUSES_MS = { "/fast": 20, "/slow": 300 };
let pauseMs = PAUSES_MS["/fast"];

async function send({ address: host, method }, agent) {
  const sent = request({ ...tls, host, method, agent, signal: AbortSignal.timeout(30_000) });
  const [answer] = await once(sent.end(method === "POST" ? "honey" : undefined), "response");
  const body = await text(answer);
  if (answer.statusCode !== 200) throw new Error(`${answer.statusCode} ${body}`);
  return body;
}

async function keepSending(client) {
  const agent = new Agent({ keepAlive: true });
  for (;;) {
    const sentAt = new Date().toISOString();
    try {
      client.last = await send(client, agent);
    } catch (error) {
      client.failures.push(`${error.message.trim()} (sent to ${client.address} at ${sentAt})`);
    }
    await sleep(pauseMs);
  }
}

createServer(({ url }, answer) => {
  if (url.startsWith("/report?")) reports.push(url.slice("/report?".length));
  pauseMs = PAUSES_MS[url] ?? pauseMs;
  answer.end(JSON.stringify({ clients, reports }));
}).listen(9000);
await Promise.all(clients.map(keepSending));

// visitor.mjs TARGETS: keeps sending requests to each target of the JSON list, on kept and on new
// connections, and repeats none. For each line on standard input, it waits until each loop has
// ended one more request, and prints the failures so far as JSON.
import { EventEmitter, once } from "node:events";
import http from "node:http";
import https from "node:https";
import { createInterface } from "node:readline";
import { text } from "node:stream/consumers";
import { setTimeout as sleep } from "node:timers/promises";

const PAUSE_MS = 200;
const TIMEOUT_MS = 30_000;

const failures = [];
const loops = [];

async function sendRequests({ url, host, expected }, keepAlive, loop) {
  const { Agent, get } = url.startsWith("https:") ? https : http;
  // The swarm's own authority has signed the certificate. Other tests verify that.
  const agent = new Agent({ keepAlive, rejectUnauthorized: false });
  for (;;) {
    try {
      const options = { agent, headers: { host }, signal: AbortSignal.timeout(TIMEOUT_MS) };
      const [response] = await once(get(url, options), "response");
      const body = await text(response);
      if (body !== expected) throw new Error(`${response.statusCode} ${body}`);
    } catch (error) {
      failures.push(`${new Date().toISOString()} ${host} at ${url}: ${error.message}`);
    }
    loop.emit("request");
    await sleep(PAUSE_MS);
  }
}

for (const target of JSON.parse(process.argv[2])) {
  for (const keepAlive of [true, false]) {
    loops.push(new EventEmitter());
    void sendRequests(target, keepAlive, loops.at(-1));
  }
}

for await (const _ of createInterface({ input: process.stdin })) {
  await Promise.all(loops.map((loop) => once(loop, "request")));
  console.log(JSON.stringify(failures));
}
process.exit();

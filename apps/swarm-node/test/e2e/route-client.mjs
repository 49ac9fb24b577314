// route-client.mjs ROOT PORT ADDRESS...: keeps sending HTTPS requests for web.test to each address,
// on kept and on new connections, and talks over a WebSocket of chat.test with each. For each line
// on standard input, it waits for new answers on all of them, and prints the failures so far as
// JSON.
import { EventEmitter, once } from "node:events";
import { readFileSync } from "node:fs";
import { Agent, get } from "node:https";
import { createInterface } from "node:readline";
import { text } from "node:stream/consumers";
import { setTimeout as sleep } from "node:timers/promises";

const [root, port, ...addresses] = process.argv.slice(2);
const ca = readFileSync(root);
const failures = [];
const talks = [];

function ask(address, name, options) {
  const headers = { host: name, ...options.headers };
  return get({ host: address, port, ca, servername: name, ...options, headers });
}

async function sendRequests(address, agent, talk) {
  for (;;) {
    try {
      const [answer] = await once(ask(address, "web.test", { agent }), "response");
      const body = await text(answer);
      if (answer.statusCode !== 200) failures.push(`${address}: ${answer.statusCode} ${body}`);
    } catch (error) {
      failures.push(`${address}: ${error.message}`);
    }
    talk.emit("data");
    await sleep(20);
  }
}

for (const address of addresses) {
  for (const keepAlive of [true, false]) {
    talks.push(new EventEmitter());
    void sendRequests(address, new Agent({ keepAlive }), talks.at(-1));
  }
  const headers = { connection: "upgrade", upgrade: "websocket" };
  const [, socket] = await once(ask(address, "chat.test", { headers }), "upgrade");
  socket.resume().on("error", () => undefined);
  socket.on("close", () => failures.push(`${address}: the WebSocket was closed`));
  setInterval(() => socket.write("ping"), 50);
  talks.push(socket);
}

for await (const _ of createInterface({ input: process.stdin })) {
  const signal = AbortSignal.timeout(20_000);
  await Promise.all(talks.map((talk) => once(talk, "data", { signal }))).catch(() =>
    failures.push("no answer"),
  );
  console.log(JSON.stringify(failures));
}
process.exit();

// Runs on a host of its own. Prints who answers at each address, and the problems, while other
// programs have the port.
import { createSocket } from "node:dgram";
import { once } from "node:events";
import { type AddressInfo, connect, createServer } from "node:net";
import { setTimeout as sleep } from "node:timers/promises";
import { createRelay, type Protocol } from "../../src/index.ts";

const PROTOCOLS = ["tcp", "udp"] as const;
const [directory = "", ...addresses] = process.argv.slice(2);

/** Resolves with a function that closes it. */
async function serve(name: string, host: string, port: number): Promise<() => void> {
  const server = createServer((socket) => socket.end(name)).listen(port, host);
  await once(server, "listening");
  const socket = createSocket(host.includes(":") ? "udp6" : "udp4");
  socket.on("message", (_, from) => socket.send(name, from.port, from.address));
  await once(socket.bind((server.address() as AddressInfo).port, host), "listening");
  return () => {
    server.close();
    socket.close();
  };
}

async function ask(protocol: Protocol, host: string): Promise<string> {
  if (protocol === "tcp") return String((await once(connect(53, host), "data"))[0]);
  const socket = createSocket(host.includes(":") ? "udp6" : "udp4");
  socket.connect(53, host, () => socket.send("?"));
  return String((await once(socket, "message"))[0]);
}

async function look(): Promise<object> {
  const answers = await Promise.all(
    addresses.map((host) => Promise.all(PROTOCOLS.map((protocol) => ask(protocol, host)))),
  );
  return { answers: answers.map(String), problems: relay.problems.map(({ message }) => message) };
}

await serve("task", "127.0.0.1", 20_000);
await serve("resolver", "127.0.0.53", 53);
const closeOther = await serve("other", "10.88.0.1", 53);
const relay = await createRelay({ directory, processesMin: 2, processesMax: 2 });
const address = { host: "127.0.0.1", port: 20_000 };
await relay.replaceAll({
  listeners: PROTOCOLS.map((id) => ({ id, protocol: id, host: "::", port: 53, pool: id })),
  targets: PROTOCOLS.map((id) => ({ id, protocol: id, pool: id, ready: true, address })),
  peers: [],
});
const before = await look();
closeOther();
while (relay.problems.length > 0) await sleep(50);
console.log(JSON.stringify([before, await look()]));
await relay.close({ keep: false });
process.exit();

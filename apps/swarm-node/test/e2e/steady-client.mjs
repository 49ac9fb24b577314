// steady-client.mjs HOST PORT: keeps sending over two TCP connections and from one UDP port to an
// echo service. For each line on standard input, it waits for a new answer on each of them and
// prints "answered", or prints the error.
import { createSocket } from "node:dgram";
import { once } from "node:events";
import { connect } from "node:net";
import { createInterface } from "node:readline";

const [host, port] = [process.argv[2], Number(process.argv[3])];
let failure;

const streams = [connect(port, host), connect(port, host)];
for (const stream of streams) {
  stream.resume().on("error", (error) => (failure ??= error));
  stream.on("end", () => stream.destroy(new Error("closed by the server")));
}
const datagrams = createSocket("udp4").on("error", () => undefined);
setInterval(() => {
  for (const stream of streams) if (stream.writable) stream.write("ping");
  datagrams.send("ping", port, host);
}, 10);

async function check() {
  const signal = AbortSignal.timeout(30_000);
  try {
    if (failure !== undefined) throw failure;
    const answers = streams.map((stream) => once(stream, "data", { signal }));
    await Promise.all([...answers, once(datagrams, "message", { signal })]);
    console.log("answered");
  } catch (error) {
    console.log(error.message);
  }
}

createInterface({ input: process.stdin })
  .on("line", check)
  .on("close", () => process.exit());

/**
 * Runs many whole nodes in this process, until its input ends. Prints a line when all have started,
 * and their warnings to stderr. Node number `n` has the folder `n`, the name `NAME-n`, and the
 * ports `PORT + n` and `METRICS_PORT + n`.
 *
 *   nodes.ts FOLDER NAME ADDRESS PORT METRICS_PORT COUNT
 */
import { join } from "node:path";
import { startNode } from "@waggle/node";

const [folder = "", name = "", address = "", port, metricsPort, count] = process.argv.slice(2);
process.stdin.resume().on("close", () => process.exit());
const ignore = (): void => undefined;
for (let at = 0; at < Number(count); at += 1) {
  const hostname = `${name}-${at}`;
  const warn = (message: string, fields = {}): void =>
    console.error(new Date().toISOString(), hostname, message, JSON.stringify(fields));
  await startNode({
    hostname,
    dataDirectory: join(folder, String(at)),
    listenAddress: `${address}:${Number(port) + at}`,
    metricsAddress: `${address}:${Number(metricsPort) + at}`,
    // The nodes share one network namespace.
    usesOverlay: false,
    logger: { debug: ignore, info: ignore, warn, error: warn },
  });
}
console.log("started");

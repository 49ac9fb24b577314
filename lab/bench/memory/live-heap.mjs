// Loaded into the nodes and their relays. On SIGUSR2, it collects all garbage, and writes the bytes
// that remain into a file with the pid as its name.
import { writeFileSync } from "node:fs";
import { join } from "node:path";

process.on("SIGUSR2", () => {
  globalThis.gc();
  // Buffers are freed after the collection that finds them dead.
  globalThis.gc();
  const { heapUsed, external } = process.memoryUsage();
  writeFileSync(
    join(process.env.LIVE_HEAP_FOLDER, String(process.pid)),
    String(heapUsed + external),
  );
});

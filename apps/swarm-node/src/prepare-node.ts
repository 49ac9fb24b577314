// Prepares this process to run a node, once. That changes V8's flags, after which V8 rejects the
// compiled code that Node.js ships for its own modules. So those of a node are loaded first.
import { fitProcessToMemory } from "@waggle/node/internal";

await Promise.all([
  import("node:assert"),
  import("node:child_process"),
  import("node:cluster"),
  import("node:dns/promises"),
  import("node:http"),
  import("node:perf_hooks"),
  import("node:readline"),
  import("node:tls"),
  import("node:tty"),
  import("node:worker_threads"),
  import("node:zlib"),
]);
await fitProcessToMemory();

// `npm run demo:locks [-- FIRST_PORT]`: installs examples/locks from the packed packages, and
// starts its three members.
import { spawn } from "node:child_process";
import { resolve } from "node:path";
import { installLocks } from "./support/install-locks.ts";
import { watchInterrupts } from "./support/interrupt.ts";

const folder = resolve(import.meta.dirname, "../.cache/locks");
console.log(`Packing the packages, and installing them in ${folder}. The data stays there.`);
await installLocks(folder);
const interrupted = await watchInterrupts();
const service = spawn(process.execPath, ["start.ts", ...process.argv.slice(2)], {
  cwd: folder,
  stdio: "inherit",
});
interrupted.addEventListener("abort", () => service.kill());
service.on("exit", (code) => process.exit(code ?? 1));

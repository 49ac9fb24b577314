// The stage `runtimes`: installs the packed packages in a project outside the repository, and runs
// programs with them on Bun, on Deno and in Chromium. `node scripts/bootstrap.mjs runtimes TEXT`
// runs only the programs with this text in their path.
import { cpSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { extname, join, resolve } from "node:path";
import { packLibraries } from "./release/pack.ts";
import { createCommands } from "./release/rehearsal-commands.ts";
import { install } from "./release/rehearsal-users.ts";
import { bunAndDeno, RUNTIME_PACKAGES, runtimeSettings } from "./runtimes/bun-and-deno.ts";
import { chromium } from "./runtimes/chromium.ts";
import { findPrograms, type Program, type Runtime } from "./runtimes/programs.ts";

const root = resolve(import.meta.dirname, "..");
const [wanted = ""] = process.argv.slice(2);

/** Each runtime has its own spaces, quotes and last commas when it prints an object. */
const plain = (output: string): string => output.replaceAll(/,(?=\s*[}\]])|["'\s]/g, "");

async function check(runtime: Runtime, program: Program): Promise<void> {
  const { place, prints } = program;
  try {
    const output = await runtime.run(program);
    if (prints.length > 0 && plain(output) !== plain(prints.join("\n"))) {
      throw new Error(`It printed:\n${output}\nExpected:\n${prints.join("\n")}`);
    }
    console.log(`ok      ${runtime.name}  ${place}`);
  } catch (error) {
    console.log(`FAILED  ${runtime.name}  ${place}\n${String(error)}`);
    process.exitCode = 1;
  }
}

const interrupted = new AbortController();
for (const name of ["SIGINT", "SIGTERM"] as const) process.on(name, () => interrupted.abort());
const home = mkdtempSync(join(tmpdir(), "waggle-runtimes-"));
const folder = join(home, "project");
const commands = createCommands({ ...process.env, ...runtimeSettings(home) }, interrupted.signal);
try {
  const { packages, libraries, programs } = findPrograms(root);
  const chosen = programs.filter(({ place }) => place.includes(wanted));
  if (chosen.length === 0) throw new Error(`No program has "${wanted}" in its path.`);
  const archives = await packLibraries(root, join(home, "packed"), packages);
  await install(commands, { folder, npmrc: "" }, [...archives, ...libraries, ...RUNTIME_PACKAGES]);
  const runtimes = [...bunAndDeno(commands, folder), chromium];
  for (const [index, program] of chosen.entries()) {
    interrupted.signal.throwIfAborted();
    const file = join(folder, `program-${index}${extname(program.file)}`);
    cpSync(program.file, file);
    for (const runtime of runtimes) {
      if (runtime.accepts(program)) await check(runtime, { ...program, file });
    }
  }
} finally {
  await commands.stop();
  rmSync(home, { recursive: true, force: true });
}

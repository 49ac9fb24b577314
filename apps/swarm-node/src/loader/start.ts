// The entry points of the bundle call this file. It is the only one that Node.js loads itself.
import { dirname } from "node:path";
import { ChunkLoader } from "./chunk-loader.ts";
import { CompileCache } from "./compile-cache.ts";

/** Node's exit code for a top-level `await` that never ends. */
const UNSETTLED_EXIT_CODE = 13;

/**
 * Time after which a node stores compiled code, which then includes the functions of its start.
 * Other commands store it when they exit.
 */
const NODE_STORE_DELAY_MS = 500;

/** Runs `swarm-node` from its first chunk. */
export async function startProgram(bundle: string, chunk: string): Promise<void> {
  const isNode = process.argv[2] === "run";
  // A node changes V8's flags, so it cannot share compiled code with other commands.
  const name = isNode ? "compiled-node" : "compiled-commands";
  const isCached = !process.env["NODE_DISABLE_COMPILE_CACHE"];
  const cache = isCached ? CompileCache.open(dirname(bundle), name) : undefined;
  const loader = new ChunkLoader(bundle, {
    cache,
    storeDelayMs: isNode ? NODE_STORE_DELAY_MS : undefined,
  });
  let isFinished = false;
  process.once("beforeExit", () => {
    if (!isFinished) process.exitCode ??= UNSETTLED_EXIT_CODE;
  });
  process.once("exit", () => loader.flush());
  await loader.load(chunk);
  isFinished = true;
}

/** Runs a helper process or a thread from its first chunk. */
export async function startHelper(bundle: string, chunk: string): Promise<void> {
  await new ChunkLoader(bundle).load(chunk);
}

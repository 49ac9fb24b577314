import { readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { join } from "node:path";
import { setImmediate as nextTurn } from "node:timers/promises";
import { pathToFileURL } from "node:url";
import { cachedDataVersionTag } from "node:v8";
import { Script } from "node:vm";
import type { CompileCache } from "./compile-cache.ts";

/** A file of the bundle, as `bundler/chunk-function.mjs` writes it. Resolves to its exports. */
type Chunk = (
  loadChunk: (name: string) => Promise<unknown>,
  require: NodeJS.Require,
  importMeta: { readonly url: string },
) => Promise<unknown>;

/** Each file is a CommonJS module that exports a chunk. Without this, it is a script. */
const EXPORT = /^module\.exports=/;

/** A chunk that the cache lacks. */
interface Uncached {
  readonly name: string;
  readonly source: string;
  readonly script: Script;
  /** Stands for V8's flags when the chunk was loaded. Code is valid only for the same flags. */
  readonly tag: number;
}

interface CacheOptions {
  readonly cache?: CompileCache | undefined;
  /** Time from loading a chunk to storing its code. Default: only `flush` stores it. */
  readonly storeDelayMs?: number | undefined;
}

/** Loads the files of the bundle, each once, and keeps their compiled code in a cache. */
export class ChunkLoader {
  readonly #bundle: string;
  readonly #cache: CompileCache | undefined;
  readonly #storeDelayMs: number | undefined;
  readonly #require: NodeJS.Require;
  readonly #importMeta: { readonly url: string };
  readonly #chunks = new Map<string, Promise<unknown>>();
  readonly #uncached: Uncached[] = [];
  #isPruned = false;

  constructor(bundle: string, { cache, storeDelayMs }: CacheOptions = {}) {
    this.#bundle = bundle;
    this.#cache = cache;
    this.#storeDelayMs = storeDelayMs;
    this.#importMeta = { url: pathToFileURL(join(bundle, "main.js")).href };
    this.#require = createRequire(this.#importMeta.url);
  }

  /** Runs a chunk unless it has run, and resolves to its exports. */
  readonly load = async (name: string): Promise<unknown> => {
    if (!this.#chunks.has(name)) {
      // A chunk that cannot be read is not remembered, so the next import tries again.
      const source = readFileSync(join(this.#bundle, name), "utf8").replace(EXPORT, "");
      this.#chunks.set(name, this.#run(name, source));
    }
    return this.#chunks.get(name);
  };

  /** Stores the code that the cache still lacks. Call it before the process exits. */
  flush(): void {
    while (this.#uncached.length > 0) this.#storeNext();
  }

  async #run(name: string, source: string): Promise<unknown> {
    // A running node loads dozens of chunks at once, and must keep responding.
    await nextTurn();
    const cachedData = this.#cache?.read(name, source);
    const script = new Script(source, { filename: join(this.#bundle, name), cachedData });
    if (this.#cache !== undefined && script.cachedDataRejected !== false) {
      const waiting = this.#uncached.push({ name, source, script, tag: cachedDataVersionTag() });
      if (waiting === 1 && this.#storeDelayMs !== undefined) this.#storeAfter(this.#storeDelayMs);
    }
    const chunk = script.runInThisContext() as Chunk;
    return chunk(this.load, this.#require, this.#importMeta);
  }

  /** Stores one chunk in each turn of the event loop. */
  #storeAfter(delayMs: number): void {
    setTimeout(() => {
      this.#storeNext();
      if (this.#uncached.length > 0) this.#storeAfter(0);
    }, delayMs).unref();
  }

  #storeNext(): void {
    const next = this.#uncached.shift();
    if (next?.tag !== cachedDataVersionTag()) return;
    if (!this.#isPruned) this.#cache?.prune(this.#bundle);
    this.#isPruned = true;
    this.#cache?.write(next.name, next.source, () => next.script.createCachedData());
  }
}

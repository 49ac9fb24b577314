import { readFileSync } from "node:fs";
import { totalmem } from "node:os";
import {
  BACKLOGS_MEMORY_SHARE,
  HELD_BYTES_MAX,
  HELD_MEMORY_SHARE,
  HTTP_CONNECTIONS_MAX,
  HTTP_REQUESTS_MAX,
  MEMORY_BYTES_PER_CONNECTION,
} from "../limits.ts";

/** The limits of HTTP for one process, from the memory of the machine or its control group, and the limit of open files. */
export class Capacity {
  /** The processes of the relay, which share the memory. */
  processes = 1;
  // Without a limit, Node returns 0, `undefined` or a huge number, depending on its release.
  readonly #memoryBytes = Math.min(totalmem(), process.constrainedMemory() || Infinity);
  readonly #files = openFilesMax();

  readonly connections = (): number =>
    Math.min(HTTP_CONNECTIONS_MAX, this.#inMemory, this.#files * 0.6);
  /** A request needs a connection with its target. The rest of the files is left to TCP and UDP. */
  readonly requests = (): number => Math.min(HTTP_REQUESTS_MAX, this.#inMemory, this.#files / 4);
  readonly heldBytes = (): number => Math.min(HELD_BYTES_MAX, this.#bytes * HELD_MEMORY_SHARE);
  readonly backlogBytes = (): number => this.#bytes * BACKLOGS_MEMORY_SHARE;

  get #bytes(): number {
    return this.#memoryBytes / this.processes;
  }

  get #inMemory(): number {
    return this.#bytes / MEMORY_BYTES_PER_CONNECTION;
  }
}

/** `Infinity` if the system does not tell. */
function openFilesMax(): number {
  try {
    const limits = readFileSync("/proc/self/limits", "utf8");
    return Number(/^Max open files +(\d+)/m.exec(limits)?.[1] ?? Infinity);
  } catch {
    return Infinity;
  }
}

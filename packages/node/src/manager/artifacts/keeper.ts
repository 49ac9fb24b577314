import type { FullControlApi } from "@waggle/swarm-manager";
import { type Artifact, holdersOf, type SwarmStore } from "@waggle/swarm-state";
import type { Clock } from "../../base/clock.ts";
import type { Conditions } from "../../base/conditions.ts";
import { messageOf } from "../../base/errors.ts";
import type { Logger } from "../../base/logger.ts";
import type { BlobHolder } from "../../protocols/blobs/messages.ts";
import type { BlobFiles } from "./blob-files.ts";
import { STORE_CHECK_INTERVAL_MS, STORE_RETRY_MS } from "./limits.ts";
import type { OwnBlobs } from "./own-blobs.ts";

export interface KeeperOptions {
  readonly store: Pick<SwarmStore, "view" | "subscribe">;
  readonly control: Pick<FullControlApi, "getCluster" | "updateArtifact">;
  readonly files: BlobFiles;
  readonly own: OwnBlobs;
  /** The other managers. */
  readonly others: () => readonly BlobHolder[];
  readonly conditions: Conditions;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly signal: AbortSignal;
}

/** Makes this manager's files match the artifacts of the state, and records there which of them it has. */
export class ArtifactKeeper {
  /** The bytes that further blobs may take, as of the last check. */
  availableBytes: number | undefined;
  readonly #options: KeeperOptions;
  /** The ids of the artifacts to compare with the files. */
  readonly #due = new Set<string>();
  /** Those to try again, and why they could not be copied. Empty: only the record in the state is missing. */
  readonly #failed = new Map<string, string>();
  #isTidyDue = false;
  #isAskedAgain = false;
  #work: Promise<void> | undefined;
  #cancelRetry: (() => void) | undefined;
  #cancelCheck: (() => void) | undefined;

  constructor(options: KeeperOptions) {
    this.#options = options;
    const { store, signal } = options;
    const unsubscribe = store.subscribe(({ changes, restored }) => {
      if (restored) this.check(store.view().list("artifact"));
      // Also those that it holds: after a restart, the last entries are applied only now.
      for (const { type, object } of changes)
        if (object.kind === "artifact" && type !== "delete") this.check([object]);
    });
    signal.addEventListener("abort", () => {
      unsubscribe();
      this.#cancelRetry?.();
      this.#cancelCheck?.();
    });
    this.#checkAll();
  }

  /** Compares these artifacts with the files soon, and the disk with its reserve. */
  check(artifacts: Iterable<Pick<Artifact, "id">>): void {
    for (const { id } of artifacts) this.#due.add(id);
    this.#isAskedAgain = true;
    this.#work ??= this.#run();
  }

  /** Resolves when no more files are written, after `signal` was aborted. */
  async stopped(): Promise<void> {
    await this.#work;
    this.#options.conditions.set("store", []);
  }

  #checkAll(): void {
    const { store, clock } = this.#options;
    const again = (): void => this.#checkAll();
    this.#cancelCheck = clock.setTimer(STORE_CHECK_INTERVAL_MS, again, { ref: false });
    this.#isTidyDue = true;
    this.check(store.view().list("artifact"));
  }

  async #run(): Promise<void> {
    const { signal, logger } = this.#options;
    do {
      this.#isAskedAgain = false;
      await this.#pass().catch((error: unknown) => {
        if (!signal.aborted) logger.warn("cannot check the blobs", { error: messageOf(error) });
      });
    } while (this.#goesOn());
    this.#work = undefined;
  }

  #goesOn(): boolean {
    return this.#isAskedAgain && !this.#options.signal.aborted;
  }

  async #pass(): Promise<void> {
    const { store, signal } = this.#options;
    for (const id of this.#due) {
      signal.throwIfAborted();
      this.#due.delete(id);
      const artifact = store.view().get("artifact", id);
      const failure = artifact && (await this.#complete(artifact).catch(() => ""));
      if (failure === undefined) this.#failed.delete(id);
      else this.#failed.set(id, failure);
    }
    await this.#report();
    if (this.#isTidyDue) await this.#tidy();
  }

  /** Resolves to the reason if it cannot be copied. Rejects if the state cannot be written. */
  async #complete({ id, digest, blobs }: Artifact): Promise<string | undefined> {
    const { store, control, files, own, others } = this.#options;
    const { nodeId } = own;
    const holders = (): readonly string[] => {
      const artifact = store.view().get("artifact", id);
      return artifact === undefined ? [] : holdersOf(store.view(), artifact);
    };
    const missing = [];
    for (const blob of blobs) if (!(await files.has(blob).catch(() => false))) missing.push(blob);
    if (missing.length > 0) {
      if (holders().includes(nodeId))
        await control.updateArtifact({ digest, nodeId, hasBlobs: false });
      const sources = others().filter((other) => holders().includes(other.nodeId));
      // It is lost. Explanations say so, and the next upload changes the artifact.
      if (sources.length === 0) return undefined;
      const failure = await own.fetch(missing, sources).then(() => undefined, messageOf);
      if (failure !== undefined) return failure;
    }
    if (missing.length > 0 || !holders().includes(nodeId))
      await control.updateArtifact({ digest, nodeId, hasBlobs: true });
    return undefined;
  }

  async #report(): Promise<void> {
    const { files, conditions, clock, signal } = this.#options;
    const { room } = files;
    this.availableBytes = await room.available();
    signal.throwIfAborted();
    const failure = [...this.#failed.values()].find((reason) => reason !== "");
    const isFull =
      room.refusals > 0 && (this.availableBytes < 0 || failure?.startsWith(room.problem) === true);
    const copying = failure && `It cannot copy an image or bundle, and tries again: ${failure}`;
    const message = isFull ? room.problem : copying;
    conditions.set("store", message === undefined ? [] : [{ kind: "store", message }]);
    this.#cancelRetry?.();
    if (!isFull && this.#failed.size === 0) return;
    const retry = (): void => this.check(Array.from(this.#failed.keys(), (id) => ({ id })));
    this.#cancelRetry = clock.setTimer(STORE_RETRY_MS, retry, { ref: false });
  }

  async #tidy(): Promise<void> {
    const { store, control, own } = this.#options;
    this.#isTidyDue = false;
    await own.tidy({
      isUsed: (digest) => store.view().countBy("artifact", "blob", digest) > 0,
      // A manager that is behind does not know all artifacts.
      catchUp: () => control.getCluster(),
    });
  }
}

import type { HostNetworkClock } from "../clock.ts";
import type { ServiceDirectory } from "../core/directory.ts";
import { type AffectedIds, nothingAffected } from "../core/model.ts";
import { NAMES_APPENDED_MAX, NAMES_SAVED_PER_SECOND, NAMES_SAVE_INTERVAL_MS } from "../limits.ts";
import { appendNames, type NameSettings, writeNames } from "./names-file.ts";

export interface NamesSaverDependencies {
  readonly directory: ServiceDirectory;
  readonly clock: HostNetworkClock;
  readonly onError: (error: unknown) => void;
}

/**
 * Keeps the file of the fallback DNS server up to date. It appends changes, and rewrites the file
 * when they outnumber its items. So on average, a change costs the same however many items there
 * are.
 */
export class NamesSaver {
  readonly #file: string;
  readonly #deps: NamesSaverDependencies;
  #settings: NameSettings | undefined;
  #unsaved = nothingAffected();
  /** The number of items that were appended. Infinite if the file must be rewritten. */
  #appended = Infinity;
  #saving: Promise<void> = Promise.resolve();
  /** Set while the last save is too recent for another one. */
  #cancelPause: (() => void) | undefined;

  constructor(file: string, deps: NamesSaverDependencies) {
    this.#file = file;
    this.#deps = deps;
  }

  /** Marks items for the next save. Call it after each change of the directory. */
  noteChange(ids: AffectedIds): void {
    // A new file gets all items anyway.
    if (this.#appended === Infinity) return;
    for (const kind of ["networks", "members", "services"] as const) {
      for (const id of ids[kind]) this.#unsaved[kind].add(id);
    }
  }

  /** Saves what has changed, now or after the present pause. */
  saveSoon(settings: NameSettings): void {
    if (settings.port !== this.#settings?.port) this.#appended = Infinity;
    this.#settings = settings;
    if (this.#cancelPause !== undefined) return;
    const count = this.#save();
    if (count === undefined) return;
    const pauseMs = Math.max((count * 1000) / NAMES_SAVED_PER_SECOND, NAMES_SAVE_INTERVAL_MS);
    this.#cancelPause = this.#deps.clock.setTimer(pauseMs, () => {
      this.#cancelPause = undefined;
      this.saveSoon(this.#settings ?? settings);
    });
  }

  /**
   * Stops until the next `saveSoon`. With `keep`, it first writes the whole file, because
   * queued appends are dropped. Never rejects.
   */
  async stop({ keep }: { readonly keep: boolean }): Promise<void> {
    this.#endPause();
    if (keep && this.#appended + countOf(this.#unsaved) > 0) {
      this.#appended = Infinity;
      this.#save();
    }
    this.#settings = undefined;
    this.#appended = Infinity;
    await this.#saving;
  }

  /** Returns the number of items that it saves, or `undefined` if there is nothing to do. */
  #save(): number | undefined {
    const { directory, onError } = this.#deps;
    const [ids, settings] = [this.#unsaved, this.#settings];
    const changed = countOf(ids);
    if (settings === undefined || (changed === 0 && this.#appended !== Infinity)) return undefined;
    const all = countOf(directory.model);
    const isAppended =
      changed <= NAMES_APPENDED_MAX &&
      this.#appended + changed <= Math.max(all, NAMES_APPENDED_MAX);
    this.#unsaved = nothingAffected();
    this.#appended = isAppended ? this.#appended + changed : 0;
    this.#saving = this.#saving
      .then(async () => {
        if (!isAppended) await writeNames(this.#file, directory, settings);
        // If an earlier save has failed meanwhile, the end of the file is unknown.
        else if (this.#appended !== Infinity) await appendNames(this.#file, directory, ids);
      })
      .catch((error: unknown) => {
        // The next call of `saveSoon` tries again.
        this.#endPause();
        this.#appended = Infinity;
        onError(error);
      });
    return isAppended ? changed : all;
  }

  #endPause(): void {
    this.#cancelPause?.();
    this.#cancelPause = undefined;
  }
}

function countOf({
  networks,
  members,
  services,
}: Record<keyof AffectedIds, { readonly size: number }>): number {
  return networks.size + members.size + services.size;
}

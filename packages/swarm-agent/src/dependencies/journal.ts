import { join } from "node:path";
import type { Dependency } from "@waggle/swarm-state";
import { dependencyKey } from "@waggle/swarm-state/internal";
import { dependencySchema } from "@waggle/swarm-state/schema";
import { AgentError } from "../errors.ts";
import { JOURNAL_CHANGES_CHARS_MIN } from "../limits.ts";
import { ignoreMissing } from "../system/files.ts";
import type { RecordFiles } from "../system/record-files.ts";

/**
 * Stored networks and secrets are split into files of about this size, so that encoding one is a
 * short pause.
 */
const JOURNAL_FILE_CHARS = 256 * 1024;

/** A smaller change counts as this size, which limits the number of files. */
const JOURNAL_FILE_COST = 16 * 1024;

const FORMAT = "waggle-dependencies";
const VERSION = 1;

/** A new or changed item, or the key of a removed one. */
export type JournalEntry = Dependency | string;

/**
 * A set of dependencies in the files `GENERATION/NUMBER.json` of a folder. A generation begins with
 * a batch of all items, and further batches have changes. A batch counts only if its last file
 * exists, so a crash leaves a set that the node once had. Calls must not overlap.
 */
export class Journal {
  readonly #files: RecordFiles;
  readonly #folder: string;
  #generation = "";
  #fileCount = 0;
  /** Characters of changes that still fit into the generation. */
  #remainingChars = 0;

  constructor(files: RecordFiles, folder: string) {
    this.#files = files;
    this.#folder = folder;
  }

  /** Whether changes can be appended. If not, only `replace` may be called. */
  get canAppend(): boolean {
    return this.#remainingChars > 0;
  }

  /** Resets the journal's state. Call it when the folder is removed. */
  forget(): void {
    this.#remainingChars = 0;
  }

  /** `undefined` if nothing is stored. @throws if a file is damaged or missing. */
  async load(): Promise<Dependency[] | undefined> {
    for (const generation of await this.#generations()) {
      const items = await this.#read(join(this.#folder, String(generation)));
      if (items !== undefined) return items;
    }
    return undefined;
  }

  /** Begins a new generation, and then removes the earlier ones. */
  async replace(items: Iterable<Dependency>): Promise<void> {
    this.#remainingChars = 0;
    const earlier = await this.#generations();
    this.#generation = join(this.#folder, String((earlier[0] ?? 0) + 1));
    this.#fileCount = 0;
    await this.#files.makeFolder(this.#generation);
    const size = await this.#write(items).catch(async (error: unknown) => {
      await this.#files.removeFolder(this.#generation);
      throw error;
    });
    for (const generation of earlier) {
      await this.#files.removeFolder(join(this.#folder, String(generation)));
    }
    // Otherwise a power loss could bring back a removed secret.
    if (earlier.length > 0) await this.#files.sync?.(this.#folder);
    this.#remainingChars = Math.max(size, JOURNAL_CHANGES_CHARS_MIN);
  }

  async append(entries: Iterable<JournalEntry>): Promise<void> {
    const remainingChars = this.#remainingChars;
    this.#remainingChars = 0;
    this.#remainingChars = remainingChars - Math.max(await this.#write(entries), JOURNAL_FILE_COST);
  }

  /** Newest first. */
  async #generations(): Promise<number[]> {
    const names = (await this.#files.list(this.#folder).catch(ignoreMissing)) ?? [];
    const numbers = names.filter((name) => /^[1-9]\d{0,14}$/.test(name)).map(Number);
    return numbers.sort((a, b) => b - a);
  }

  /** Writes one batch, and returns its size in characters. */
  async #write(entries: Iterable<JournalEntry>): Promise<number> {
    let texts: string[] = [];
    let size = 0;
    let written = 0;
    const writeFile = async (more: boolean): Promise<void> => {
      const head = `"format":"${FORMAT}","version":${VERSION},"more":${more}`;
      const path = join(this.#generation, `${this.#fileCount++}.json`);
      await this.#files.replace(path, `{${head},"entries":[${texts.join(",")}]}\n`);
      texts = [];
      written = size;
    };
    for (const entry of entries) {
      if (size - written >= JOURNAL_FILE_CHARS) await writeFile(true);
      const text = JSON.stringify(entry);
      texts.push(text);
      size += text.length;
    }
    await writeFile(false);
    return size;
  }

  /** `undefined` if the first batch is incomplete. */
  async #read(generation: string): Promise<Dependency[] | undefined> {
    const names = (await this.#files.list(generation)).filter((name) => /^\d+\.json$/.test(name));
    const items = new Map<string, Dependency>();
    let batch: JournalEntry[] = [];
    let isComplete = false;
    for (let number = 0; number < names.length; number++) {
      const path = join(generation, `${number}.json`);
      const { more, entries } = parseFile(await this.#files.read(path), path);
      batch = batch.concat(entries);
      // Apply the first batch file by file: applying all of it at its end would block the event
      // loop for long.
      if (more && isComplete) continue;
      for (const entry of batch.splice(0)) {
        if (typeof entry === "string") items.delete(entry);
        else items.set(dependencyKey(entry), entry);
      }
      isComplete ||= !more;
    }
    return isComplete ? [...items.values()] : undefined;
  }
}

/** Parses a journal file. Errors never quote its text, which may contain secrets. */
function parseFile(text: string, path: string): { more: boolean; entries: JournalEntry[] } {
  try {
    const { format, version, more, entries } = JSON.parse(text) as Record<string, unknown>;
    if (format === FORMAT && version === VERSION && Array.isArray(entries)) {
      for (const entry of entries) if (typeof entry !== "string") dependencySchema.check(entry, "");
      return { more: more === true, entries: entries as JournalEntry[] };
    }
  } catch {
    // Reported below.
  }
  throw new AgentError("directory-unusable", `${path} is damaged, or of a later release`);
}

// What must be in the bucket. It learns what a backup has by decrypting it, not from the records.
import { Readable } from "node:stream";
import { buffer } from "node:stream/consumers";
import { readVolumeOfBackup } from "@waggle/node/internal/backups";
import type { Site, Version } from "./site.ts";
import type { Storage } from "./storage.ts";

export const VOLUME_NAMES = ["rows", "uploads", "cache"];

interface Opened {
  readonly key: string;
  readonly volumes: ReadonlyMap<string, Version>;
}

export class Model {
  readonly #site: Site;
  readonly #storage: Storage;
  readonly #opened = new WeakMap<Buffer, Opened>();
  /** The backups that the swarm has reported as checked, and those of them that are news. */
  readonly #checked = new Set<string>();
  readonly #news: { object: Buffer; key: string }[] = [];
  /** The uploads that could not be read back, since the last checked backup. */
  readonly #unread = new Set<string>();
  readonly #lastSaved = new Map<string, Version>();
  /** The data from before each sharp shrink that the user has not confirmed. */
  #beforeShrinks: [string, Version][] = [];
  #violation: string | undefined;

  constructor(site: Site, storage: Storage) {
    this.#site = site;
    this.#storage = storage;
    site.store.subscribe(() => this.#observe());
    storage.onDenied = (kind, url) => {
      if (kind === "read") this.#unread.add(url);
    };
    storage.onDelete = (url) => {
      // Damaged reads are evidence against it.
      if (this.#unread.has(url) && !storage.misread.has(url)) {
        this.#violation ??= `3. a failed read-back has deleted ${url}`;
      }
    };
  }

  get awaitsConfirmation(): boolean {
    return this.#beforeShrinks.length > 0;
  }

  confirmShrinks(): void {
    this.#beforeShrinks = [];
  }

  /** Returns the rule that is broken, if any. */
  async check(safe: readonly string[]): Promise<string | undefined> {
    for (const { object, key } of this.#news.splice(0)) {
      const { volumes } = (await this.#open(object, [key]))!;
      for (const [name, version] of volumes) this.#recordSaved(name, version);
    }
    const restorable: Opened["volumes"][] = [];
    for (const [url, object] of this.#storage.objects) {
      const opened = url.endsWith(".backup") ? await this.#open(object, safe) : undefined;
      if (opened !== undefined && safe.includes(opened.key)) restorable.push(opened.volumes);
    }
    const has = (name: string, { life, number }: Version, mayBeNewer: boolean): boolean =>
      restorable.some((volumes) => {
        const found = volumes.get(name);
        return (
          found?.life === life && (mayBeNewer ? found.number >= number : found.number === number)
        );
      });
    for (const [name, { version }] of this.#site.volumes) {
      const saved = this.#lastSaved.get(name);
      if (saved?.life !== version.life || has(name, saved, true)) continue;
      const isThere = [...this.#storage.objects.values()].some(
        (object) => this.#opened.get(object)?.volumes.get(name)?.number === saved.number,
      );
      return isThere
        ? `4. the last backup of ${name} needs a key that the user never asked for`
        : `1. the last backup of ${name} is gone`;
    }
    const [lost] = this.#beforeShrinks.find(([name, before]) => !has(name, before, false)) ?? [];
    return lost === undefined ? this.#violation : `2. ${lost} from before its shrink is gone`;
  }

  #observe(): void {
    for (const { backups, settings } of this.#site.store.view().list("offsite")) {
      for (const { name } of backups) {
        const url = `${settings.bucket.url}/${name}`;
        if (this.#checked.has(url)) continue;
        this.#checked.add(url);
        this.#unread.clear();
        const object = this.#storage.objects.get(url);
        if (object === undefined) this.#violation ??= `1. ${name} is checked, but missing`;
        else this.#news.push({ object, key: settings.key });
      }
    }
  }

  #recordSaved(name: string, version: Version): void {
    const before = this.#lastSaved.get(name);
    if (before?.life === version.life && before.bytes > 100 * version.bytes) {
      this.#beforeShrinks.push([name, before]);
    }
    this.#lastSaved.set(name, version);
  }

  async #open(object: Buffer, keys: readonly string[]): Promise<Opened | undefined> {
    for (const key of this.#opened.has(object) ? [] : keys) {
      const volumes = await readVersions(object, key);
      if (volumes !== undefined) this.#opened.set(object, { key, volumes });
    }
    return this.#opened.get(object);
  }
}

/** Returns `undefined` if the key does not open the backup. */
async function readVersions(object: Buffer, key: string) {
  const versions = new Map<string, Version>();
  for (const name of VOLUME_NAMES) {
    try {
      const { archive } = await readVolumeOfBackup(Readable.from([object]), key, name);
      const data = await buffer(archive);
      versions.set(name, JSON.parse(data.toString("utf8", 0, data.indexOf("\n"))) as Version);
    } catch (error) {
      if (String(error).includes("does not open")) return undefined;
      if (!String(error).includes("has no volume")) throw error;
    }
  }
  return versions;
}

import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { OffsiteBackups, OffsiteUpdateJson } from "@waggle/client";
import { createKey } from "@waggle/node/internal/backups";
import {
  setOffsite,
  type UpdateOptions,
  updateOffsite,
} from "../../../apps/swarm-node/src/offsite/settings.ts";
import type { Site } from "./site.ts";

/** Runs the real `offsite set` and `offsite update` in a folder of their own. */
export class User {
  /** The keys that the user has made on purpose, and has put in a safe. */
  readonly safe: string[] = [];
  readonly #folder = mkdtempSync(join(tmpdir(), "backups-"));
  readonly #keyFile = join(this.#folder, "backup.key");
  readonly #credentialsFile = join(this.#folder, "s3.env");
  readonly #io = {
    out: () => undefined,
    err: () => undefined,
    env: { HOME: this.#folder },
    signal: new AbortController().signal,
  };
  readonly #client;

  constructor(site: Site) {
    this.#client = clientOf(site);
    writeFileSync(this.#credentialsFile, "AWS_ACCESS_KEY_ID=id\nAWS_SECRET_ACCESS_KEY=secret\n");
  }

  async setUp(keep: number): Promise<void> {
    await this.#set("s3://bucket/first", keep);
    this.#putKeyInSafe();
  }

  /** Repeats `offsite set` with whatever the key file has by now. The command may refuse. */
  async setAgain(url: string, keep: number, file: "same" | "missing" | "other"): Promise<void> {
    rmSync(this.#keyFile, { force: true });
    if (file !== "missing") {
      writeFileSync(this.#keyFile, file === "same" ? this.safe.at(-1)! : createKey());
    }
    await this.#set(url, keep).catch((error: unknown) => {
      if (file === "same") throw error;
    });
  }

  update(options: UpdateOptions): Promise<void> {
    return updateOffsite(this.#client, undefined, options, this.#io);
  }

  changeCredentials(secret: string): Promise<void> {
    writeFileSync(this.#credentialsFile, `AWS_ACCESS_KEY_ID=id\nAWS_SECRET_ACCESS_KEY=${secret}\n`);
    return this.update({ credentialsFile: this.#credentialsFile });
  }

  async changeKey(): Promise<void> {
    rmSync(this.#keyFile, { force: true });
    await this.update({ newKeyFile: this.#keyFile });
    this.#putKeyInSafe();
  }

  close(): void {
    rmSync(this.#folder, { recursive: true });
  }

  #set(url: string, keep: number): Promise<void> {
    const files = { keyFile: this.#keyFile, credentialsFile: this.#credentialsFile };
    const options = { endpoint: "https://s3.test", schedule: "*/10 * * * *", timezone: "UTC" };
    return setOffsite(this.#client, url, { ...files, ...options, keep }, this.#io);
  }

  #putKeyInSafe(): void {
    this.safe.push(readFileSync(this.#keyFile, "utf8").trim());
  }
}

/** What the Engine API does between these commands and the control API. */
function clientOf({ api }: Site): Pick<OffsiteBackups, "inspect" | "set" | "update"> {
  const store = (method: "setOffsite" | "updateOffsite") => async (json: OffsiteUpdateJson) => {
    const { URL: url, Endpoint: endpoint, Schedule: cron, Keep: keep, Key: key = "" } = json;
    const { AccessKeyID: accessKeyId = "", SecretAccessKey: secretAccessKey = "" } = json;
    const bucket = { url, endpoint, region: "here", accessKeyId, secretAccessKey };
    const settings = {
      bucket,
      key,
      cron,
      timeZone: "UTC",
      keep,
      exclude: json.Exclude ?? [],
      asIs: [],
    };
    return { KeyChanged: (await api[method]({ settings })).isKeyChanged };
  };
  return {
    set: store("setOffsite"),
    update: store("updateOffsite"),
    inspect: async () => {
      const details = (await api.getOffsite())?.details;
      if (details === undefined) return { Configured: false, Backups: [] };
      const {
        url: URL,
        endpoint: Endpoint,
        cron: Schedule,
        keep: Keep,
        exclude: Exclude,
      } = details;
      const Settings = { URL, Endpoint, Schedule, Keep, Exclude };
      return { Configured: true, Backups: [], Settings, KeyFingerprint: details.keyFingerprint };
    },
  };
}

import { createReadStream } from "node:fs";
import type { Client, NodeSpecJson, RestoreJson } from "@waggle/client";
import {
  type BackupHeader,
  checkBackup,
  formatUnlockKey,
  parseUnlockKey,
} from "@waggle/node/maintenance";
import { codeOf, NodeError } from "../errors.ts";
import type { CliIo } from "../io/cli-io.ts";
import { ago, type Format, renderJson } from "../io/output.ts";
import { readKey } from "../io/read-file.ts";
import { readKeyFile } from "./save-backup.ts";

/** A backup with layers can have many gigabytes. */
const RESTORE_TIMEOUT_MS = 3_600_000;

/** The options of `swarm-node restore`. */
export interface RestoreOptions {
  readonly keyFile?: string;
  readonly listenAddr?: string;
  readonly advertiseAddr?: string;
  readonly availability?: NodeSpecJson["Availability"];
  readonly withoutNodes: boolean;
  readonly dryRun: boolean;
  readonly format: Format;
}

/** `swarm-node restore` */
export async function sendBackup(
  client: Client,
  options: RestoreOptions & { readonly file: string },
  io: CliIo,
): Promise<void> {
  const { file, keyFile } = options;
  const { usesUnlockKey } = await checkFile(file);
  const key =
    keyFile === undefined ? await askForKey(io, usesUnlockKey) : await readKeyFile(keyFile, io);
  const { listenAddr, advertiseAddr, availability, withoutNodes, dryRun } = options;
  const how = { key, listenAddr, advertiseAddr, availability, withoutNodes, dryRun };
  const restored = await client.swarm.restore(createReadStream(file), {
    ...how,
    timeoutMs: RESTORE_TIMEOUT_MS,
  });
  io.out(options.format === "json" ? renderJson(restored) : describe(restored, options));
}

async function checkFile(file: string): Promise<BackupHeader> {
  try {
    return await checkBackup(createReadStream(file));
  } catch (cause) {
    if (cause instanceof NodeError) throw cause;
    const message = `cannot read ${file} (${codeOf(cause)}). Nothing changed.`;
    throw new NodeError("invalid-argument", message, { cause });
  }
}

async function askForKey(io: CliIo, usesUnlockKey: boolean): Promise<string> {
  const typed = await readKey(io, usesUnlockKey ? "Unlock key" : "Key of the backup");
  try {
    return formatUnlockKey(parseUnlockKey(typed));
  } catch (cause) {
    const needed = usesUnlockKey
      ? "Enter the unlock key that the swarm had at the time of the backup."
      : "Use --key-file with the key file that the backup was made with.";
    const message = `the input is not a key (SWMKEY-1-…). Nothing changed. ${needed}`;
    throw new NodeError("invalid-argument", message, { cause });
  }
}

function artifactLines({ Artifacts: artifacts }: RestoreJson): string[] {
  if (artifacts === undefined) return [];
  const { Named: named, Saved: saved } = artifacts;
  const advice = saved < named ? "; `swarm-node deploy` uploads the others again" : "";
  return [`Layers:    complete for ${saved} of ${named} images and bundles${advice}`];
}

function describe(restored: RestoreJson, options: RestoreOptions): string {
  const { dryRun, withoutNodes } = options;
  const { NodeID: id, Addr: address, CreatedAt: time, Workers: workers } = restored;
  const removed = restored.RemovedManagers.map((name) => `manager ${name}`);
  if (withoutNodes && workers > 0) removed.push(`workers: ${workers}`);
  const lines = [
    dryRun
      ? `The backup is intact, and the key opens it. A restored node would become manager ${id}.`
      : `Swarm restored: this node (${id}) is now its only manager, at ${address}.`,
    "",
    `Made:      ${time} (${ago(time)})`,
    `Contains:  services: ${restored.Services}, secrets: ${restored.Secrets}, workers: ${workers}`,
    ...artifactLines(restored),
    `${dryRun ? "Removes:" : "Removed:"}   ${removed.join(", ") || "no nodes"}`,
    "",
  ];
  if (dryRun)
    return `${lines.join("\n")}\nNothing changed. To restore it, leave out --dry-run on a node that is in no swarm.\n`;
  if (!withoutNodes && workers > 0)
    lines.push(
      `If this address is new to the workers, restart them once with \`--peer-addr ${address}\`.`,
    );
  if (restored.Autolock)
    lines.push("Autolock is on, with the key of that time. `swarm-node unlock-key` prints it.");
  lines.push(
    "To add nodes, run `swarm-node join-token worker` or `swarm-node join-token manager` here.",
  );
  return `${lines.join("\n")}\n`;
}

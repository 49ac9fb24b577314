import type { RestoreJson } from "@waggle/client";
import type { RestoreSwarmOptions } from "./options.ts";
import type { VolumeOutcome } from "./outcomes.ts";
import type { SwarmRestoreResult } from "./restore.ts";

/** Formatting options. `ago` formats a timestamp as an age. */
type Options = Pick<RestoreSwarmOptions, "dryRun" | "withoutNodes"> & {
  readonly ago: (time: string) => string;
};

/** What `swarm-node restore` prints. */
export function describeRestore(restored: SwarmRestoreResult, options: Options): string {
  const state =
    restored.NodeID === undefined
      ? "The swarm of this backup runs already, so it keeps its current state.\n"
      : describeState(restored, options);
  const volumes = (restored.Volumes ?? []).map(describeVolume);
  return volumes.length === 0 ? state : `${state}\n${volumes.join("")}`;
}

function describeVolume({ Name, State, Detail, Choices = [] }: VolumeOutcome): string {
  const choices = Choices.map(({ Data, Command }) => `  To use ${Data}: ${Command}\n`);
  return `Volume ${Name}: ${State}: ${Detail}\n${choices.join("")}`;
}

function artifactLines({ Artifacts: artifacts }: RestoreJson): string[] {
  if (artifacts === undefined) return [];
  const { Named: named, Saved: saved } = artifacts;
  const advice = saved < named ? "; `swarm-node deploy` uploads the others again" : "";
  return [`Layers:    complete for ${saved} of ${named} images and bundles${advice}`];
}

function describeState(restored: RestoreJson, options: Options): string {
  const { dryRun = false, withoutNodes = false, ago } = options;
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
  if (dryRun) {
    return `${lines.join("\n")}\nNothing changed. To restore it, leave out --dry-run on a node that is in no swarm.\n`;
  }
  if (!withoutNodes && workers > 0) {
    lines.push(
      `If this address is new to the workers, restart them once with \`--peer-addr ${address}\`.`,
    );
  }
  if (restored.Autolock) {
    lines.push("Autolock is on, with the key of that time. `swarm-node unlock-key` prints it.");
  }
  lines.push(
    "To add nodes, run `swarm-node join-token worker` or `swarm-node join-token manager` here.",
  );
  return `${lines.join("\n")}\n`;
}

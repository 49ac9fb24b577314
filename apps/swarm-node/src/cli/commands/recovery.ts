import type { Client, RecoveryJson } from "@waggle/client";
import { type CliIo, type Format, print } from "../../io/cli-io.ts";
import { counted } from "../../io/output.ts";

/** Options of `init` for a swarm that lost most of its managers. */
export interface RecoveryOptions {
  readonly forceNewCluster: boolean;
  readonly dryRun: boolean;
  readonly listenAddr?: string;
  readonly advertiseAddr?: string;
  readonly format: Format;
}

/**
 * `init --force-new-cluster`: recovers the swarm, or with `--dry-run` says what that would change.
 */
export async function recoverSwarm(
  client: Client,
  options: RecoveryOptions,
  io: Pick<CliIo, "out">,
): Promise<void> {
  const { listenAddr: ListenAddr, advertiseAddr: AdvertiseAddr, dryRun: DryRun } = options;
  const recovery = await client.swarm.recover({ ListenAddr, AdvertiseAddr, DryRun });
  print(recovery, DryRun ? planText : resultText, options, io);
}

/** What `--dry-run` prints. */
export function planText(recovery: RecoveryJson): string {
  const { Term: term, Index: index } = recovery.LastEntry;
  return (
    `A majority of the managers does not answer. This node (${recovery.NodeID}) can continue as the only manager.\n\n` +
    changes(recovery, { removes: "Removes:", keeps: "Keeps:" }) +
    `Log:       ends at term ${term}, index ${index}\n\n` +
    "Nothing changed. If other managers can still be started, start them first: they may have later changes, or be enough" +
    " for a majority. To recover, leave out --dry-run.\n"
  );
}

/** What a recovery prints. */
export function resultText(recovery: RecoveryJson): string {
  return (
    `Swarm recovered: this node (${recovery.NodeID}) is now its only manager.\n\n` +
    changes(recovery, { removes: "Removed:", keeps: "Kept:" }) +
    `Backup:    the old state is in ${recovery.Backup} until the next recovery\n\n` +
    "No new task starts with a pinned volume until all nodes have said that they have no newer copy. Check `swarm-node volume ls`.\n" +
    "If a removed manager returns, run `swarm-node leave --force` on it, then join again.\n" +
    "To add managers, run `swarm-node join-token manager` here. It prints the command.\n"
  );
}

function changes(
  recovery: RecoveryJson,
  { removes, keeps }: { readonly removes: string; readonly keeps: string },
): string {
  const managers = recovery.RemovedManagers.map(
    ({ NodeID: id, Hostname: name, Addr: address }) => `${name || id} (${address})`,
  );
  const unconfirmed = recovery.UnconfirmedEntries;
  const latest = unconfirmed === 0 ? "" : `, ${counted(unconfirmed, "log entry", "log entries")}`;
  return (
    `${removes.padEnd(11)}${managers.join(", ") || "no managers"}\n` +
    `${keeps.padEnd(11)}${counted(recovery.Nodes, "node")}, ${counted(recovery.Services, "service")}` +
    `${latest && `${latest} that the lost managers may have confirmed`}\n`
  );
}

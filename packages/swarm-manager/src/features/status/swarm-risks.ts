// The risks of the whole swarm. One counts as accepted if all services of the scope accept it.
import type { View } from "@waggle/swarm-state";
import { ALERTS_ID, clusterOf } from "@waggle/swarm-state/internal";
import { isAvailable } from "../../planner/task-predicates.ts";
import { isRiskAccepted } from "../../rules/accepted-risks.ts";
import { abbreviateList, nodeArgument, nodeNames, pluralize } from "../../rules/format.ts";
import { awaitedNodes, networksAt, plainNetworks } from "../../rules/network-encryption.ts";
import { offsiteOf } from "../../rules/offsite.ts";
import { quorumOf, SAFE_MANAGERS } from "../../rules/quorum.ts";
import type { LocalData } from "./data.ts";
import { STATUS_NAMES_MAX } from "./limits.ts";
import type { Risk } from "./risk.ts";
import type { Scope, StatusContext } from "./scope.ts";

type SwarmRisk = Omit<Risk, "isAccepted">;

export function findSwarmRisks(
  context: StatusContext,
  scope: Scope,
  data: readonly LocalData[],
): Risk[] {
  const { view } = context;
  const specs = scope.services.map(({ spec }) => spec);
  const risks = [
    quorumRisk(view, data),
    backupRisk(view),
    encryptionRisk(view),
    // As elsewhere, only administrators see the settings of alerts.
    ...(scope.role === "admin" ? [alertRisk(view), updateRisk(context)] : []),
  ];
  return risks.flatMap((risk) =>
    risk === undefined ? [] : { ...risk, isAccepted: isRiskAccepted(specs, risk.code) },
  );
}

/** Whether the leader makes backups, or users make them and have told it how often. */
export function hasRegularBackups(view: View): boolean {
  return offsiteOf(view) !== undefined || clusterOf(view)?.spec.expectBackupMs !== undefined;
}

/** Whether too few managers, or the absence of one that has the copy, keep a volume in place. */
export function isDisarmedByQuorum(view: View, { pin, exposure }: LocalData): boolean {
  if (exposure?.code !== "failover-not-armed") return false;
  if (exposure.obstacle.code !== "standby") return exposure.obstacle.code === "managers";
  const { away, isFragile } = quorumOf(view);
  return isFragile && away.some(({ id }) => id === pin?.standby?.copy?.nodeId);
}

/** Its line also names the failovers that it disarms. */
function quorumRisk(view: View, data: readonly LocalData[]): SwarmRisk | undefined {
  const { managers, working, away, isFragile } = quorumOf(view);
  if (!isFragile) return undefined;
  const disarmed = data
    .filter((each) => isDisarmedByQuorum(view, each))
    .map(({ name }) => name)
    .sort();
  const volumes = abbreviateList(disarmed, STATUS_NAMES_MAX, String);
  const effect = disarmed.length === 0 ? "" : ` These volumes would not fail over: ${volumes}.`;
  if (managers.length < SAFE_MANAGERS) {
    const cause =
      managers.length === 1
        ? "The swarm has one manager. Without it, no task is replaced"
        : "The swarm has two managers, and needs both to replace a task";
    const advice = howToAddManagers(view, SAFE_MANAGERS - managers.length);
    return { code: "quorum", text: `${cause}.${effect}`, advice };
  }
  const ids = away.map(({ id }) => id);
  return {
    code: "quorum",
    text: `Only ${working.length} of ${managers.length} managers work, and the swarm cannot lose another.${effect}`,
    advice: `Start or replace ${nodeNames(view, ids)}.`,
    causeNodeId: ids[0],
  };
}

/** Suggests the promotion of workers, and new machines for the rest. */
function howToAddManagers(view: View, missing: number): string {
  const steps: string[] = [];
  for (const node of view.listBy("node", "role", "worker")) {
    if (steps.length === missing) break;
    if (!isAvailable(node) || node.manager !== undefined) continue;
    steps.push(`\`swarm-node node update --role manager ${nodeArgument(view, node.id)}\``);
  }
  const machines = missing - steps.length;
  if (machines > 0) {
    steps.push(`\`swarm-node machine add USER@HOST\` for ${pluralize(machines, "more machine")}`);
  }
  return `Run ${steps.join(" and ")}.`;
}

function backupRisk(view: View): SwarmRisk | undefined {
  if (hasRegularBackups(view)) return undefined;
  const set =
    "`swarm-node offsite set s3://BUCKET --endpoint URL --credentials-file FILE --key-file FILE --keep 14`";
  if (clusterOf(view)?.lastBackup === undefined) {
    return { code: "no-backup", text: "The swarm has no backup.", advice: `Run ${set}.` };
  }
  return {
    code: "no-backup",
    text: "The swarm makes no regular backups, and expects none.",
    advice: `Run ${set}. If your own job makes them: \`swarm-node update --expect-backup 24h\`.`,
  };
}

/** A swarm whose user has turned encryption off has no such risk. */
function encryptionRisk(view: View): SwarmRisk | undefined {
  const code = "plain-networks";
  const setting = clusterOf(view)?.spec.encryptNetworks;
  if (setting === false || view.countBy("node", "mode", "overlay") < 2) return undefined;
  const text = "The traffic of tasks between nodes is not encrypted";
  if (plainNetworks(view).length > 0) {
    const advice =
      "Run `swarm-node machine update`, or `swarm-node update --encrypt-networks`. To keep plain text: `swarm-node update --no-encrypt-networks`.";
    return { code, text: `${text}.`, advice };
  }
  const awaited = awaitedNodes(view, networksAt(view, "accepting"));
  if (awaited.length === 0) return undefined;
  return {
    code,
    text: `${text} yet. The encryption waits for ${nodeNames(view, awaited)}.`,
    advice: "Run `swarm-node doctor network`.",
  };
}

/** A swarm without a quorum sends no alert, so one with too few managers needs a heartbeat too. */
function alertRisk(view: View): SwarmRisk | undefined {
  const { webhookUrl, heartbeatUrl } = view.get("alerts", ALERTS_ID) ?? {};
  const lacksHeartbeat =
    heartbeatUrl === undefined && view.countBy("node", "role", "member") < SAFE_MANAGERS;
  if (webhookUrl === undefined) {
    return {
      code: "no-alerts",
      text: "Alerts are off, so a failure sends no message.",
      advice: `Run \`swarm-node alert set URL${lacksHeartbeat ? " --heartbeat URL" : ""}\`.`,
    };
  }
  if (!lacksHeartbeat) return undefined;
  return {
    code: "no-alerts",
    text: "The loss of a manager would send no alert.",
    advice: "Run `swarm-node alert set --heartbeat URL`.",
  };
}

function updateRisk({ view, live }: StatusContext): SwarmRisk | undefined {
  const code = "unfinished-update";
  if (live.isUpdateHeld) {
    return {
      code,
      text: "An update is held, so features that store new data are off.",
      advice:
        "Run `swarm-node machine update --finalize`, or `swarm-node machine update --rollback`.",
    };
  }
  const releases = new Set<string>();
  for (const { description, status } of view.list("node")) {
    if (status.state === "ready") releases.add(description?.version ?? "an earlier one");
  }
  if (releases.size <= 1) return undefined;
  const names = abbreviateList([...releases].sort(), STATUS_NAMES_MAX, String);
  const text = `The nodes run different releases: ${names}.`;
  return { code, text, advice: "Run `swarm-node machine update`." };
}

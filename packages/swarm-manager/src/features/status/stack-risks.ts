// The risks of each stack. Volumes or services with the same risk share a line.
import type { Node, Service, View } from "@waggle/swarm-state";
import {
  groupBy,
  pathOfPin,
  PIN_VOLUMES_LABEL,
  routesOf,
  SERVE_ROUTES_LABEL,
} from "@waggle/swarm-state/internal";
import { explainClusters } from "../../explain/clusters.ts";
import { clusterOfService } from "../../planner/clusters/lookup.ts";
import { foreignOwnerOf } from "../../planner/volumes/ownership.ts";
import { isRiskAccepted, type RiskCode } from "../../rules/accepted-risks.ts";
import { awaitsIsolation } from "../../rules/endpoints/allocate.ts";
import { abbreviateList, namedNode } from "../../rules/format.ts";
import { offsiteOf, offsiteProblem } from "../../rules/offsite.ts";
import { canConvertServices, lacksOwnUser, switchesUsers } from "../../rules/own-users.ts";
import { bypassesOf } from "../../rules/routes/bypasses.ts";
import { findStack, stackExists } from "../../rules/stack-members.ts";
import { copyStatusOf } from "../../rules/standby.ts";
import { isNodeLost } from "../../rules/volume-advice.ts";
import { backupTimeOf, type LocalData } from "./data.ts";
import { STATUS_NAMES_MAX } from "./limits.ts";
import type { Outage } from "./outages.ts";
import type { Risk } from "./risk.ts";
import { type Scope, stackNameOf, type StatusContext } from "./scope.ts";
import { hasRegularBackups, isDisarmedByQuorum } from "./swarm-risks.ts";

/** The risk of one volume or service. */
interface Instance extends Omit<Risk, "text" | "isAccepted"> {
  readonly name: string;
  /** The text of the line, in which the names follow a colon. */
  readonly title: string;
  /** The services that must accept it. */
  readonly services: readonly Service[];
}

type Wording = Pick<Instance, "title" | "advice">;

/** The lines with fixed words. `command` is the advice for a service outside of stacks. */
const WORDINGS = {
  "no-standby": {
    title: "These volumes are on one machine, without a standby copy",
    advice: "Add `x-standby: { every: 1m, failover: auto }` to each volume or its service.",
    command:
      "Run `swarm-node service update --label-add waggle.standby.every=1m --label-add waggle.standby.failover=auto SERVICE`.",
  },
  "manual-failover": {
    title: "These volumes fail over only at your command",
    advice: "Add `failover: auto` to `x-standby`.",
    command: "Run `swarm-node service update --label-add waggle.standby.failover=auto SERVICE`.",
  },
  "unpinned-volume": {
    title: "These volumes would be empty on another machine",
    advice: `Set \`${PIN_VOLUMES_LABEL}: "true"\` in \`deploy.labels\`.`,
    command: `Run \`swarm-node service update --label-add ${PIN_VOLUMES_LABEL}=true SERVICE\`.`,
  },
  "no-other-node": {
    title: "These services would fit on no other machine",
    advice:
      "Relax `deploy.placement`, the reservations or the host ports, or run `swarm-node machine add USER@HOST`.",
    command:
      "Relax the constraints, reservations or host ports, or run `swarm-node machine add USER@HOST`.",
  },
  "not-restarted": {
    title: "These services would not be started again",
    advice: "Set `restart: always`.",
    command: "Run `swarm-node service update --restart-condition any SERVICE`.",
  },
  "single-replica": {
    title: "These services have one replica, and would not answer until it is replaced",
    advice: "If the program can run twice, set `deploy.replicas: 2`.",
    command: "If the program can run twice, run `swarm-node service scale SERVICE=2`.",
  },
  "shared-user": {
    title: "These processes run as root or as nobody, not as users of their own",
    advice: "Run `swarm-node deploy`.",
    command: "Run `swarm-node service update --force SERVICE`.",
  },
  "bypassed-route": {
    title: "A published port of these services bypasses the password or allow list of a route",
    advice: "Remove the port from `ports`, and run `swarm-node deploy`.",
    command: "Run `swarm-node service update --publish-rm PORT SERVICE`.",
  },
  "not-isolated": {
    title: "These services can reach, and be reached by, others in the ingress network",
    advice: "Run `swarm-node deploy`, which restarts no task for this.",
    command: "Run `swarm-node service update --force SERVICE`.",
  },
} as const;

/** Obstacles of a failover that the line of another cause reports. */
const REPORTED_OBSTACLES = ["lost", "command", "failed-over", "unused", "off"];
/** Obstacles that follow from the state of the standby copy. */
const COPY_OBSTACLES = ["age", "damaged", "no-copy"];

export async function findStackRisks(
  context: StatusContext,
  scope: Scope,
  { data, outages }: { readonly data: readonly LocalData[]; readonly outages: readonly Outage[] },
): Promise<Risk[]> {
  const { view, pause } = context;
  const instances = userRisks(view, scope);
  for (const each of data) {
    instances.push(
      ...exposureRisks(context, each),
      ...backupRisks(context, each),
      ...sharingRisks(view, each),
    );
    await pause();
  }
  for (const service of scope.services) {
    instances.push(...accessRisks(view, service));
    await pause();
  }
  // With one machine, the risk `quorum` says all that there is to say about placement.
  const hasOneNode = view.count("node") === 1;
  const withData = new Set(data.flatMap(({ services }) => services));
  for (const outage of outages) {
    const own = outageRisks(view, outage, withData.has(outage.service));
    instances.push(...own.filter(({ code }) => !hasOneNode || code === "not-restarted"));
    await pause();
  }
  return [...toLines(instances), ...(hasOneNode ? [] : await clusterRisks(context, scope))];
}

function wordingOf(code: keyof typeof WORDINGS, stack: string): Wording {
  const { title, advice, command } = WORDINGS[code];
  return { title, advice: stack === "" ? command : advice };
}

function exposureRisks({ view, nowMs }: StatusContext, data: LocalData): Instance[] {
  const { name, stack, services, pin, exposure } = data;
  if (exposure === undefined || services.length === 0 || isDisarmedByQuorum(view, data)) return [];
  const { code } = exposure;
  const about = { name: pathOfPin(name) ?? name, stack, services };
  switch (code) {
    case "cluster-member":
      return [];
    case "host-path": {
      const title = "These host paths are on one machine, and get no standby copy or backup";
      return [{ ...about, code, title, advice: "Keep the data in a named volume instead." }];
    }
    case "failover-not-armed": {
      const { obstacle } = exposure;
      const { copy, problem } = (pin && copyStatusOf(view, pin, nowMs)) ?? {};
      const hasOwnProblem = COPY_OBSTACLES.includes(obstacle.code) && problem !== undefined;
      if (REPORTED_OBSTACLES.includes(obstacle.code) || hasOwnProblem) return [];
      const causeNodeId = copy && isNodeLost(view, copy.nodeId) ? copy.nodeId : undefined;
      const isStarting = ["no-copy", "no-lease"].includes(obstacle.code);
      const advice = isStarting
        ? "Wait for the first copy: `swarm-node volume ls`."
        : obstacle.text;
      const title = `These volumes would not fail over${isStarting ? " yet" : ""}`;
      return [{ ...about, code, title, advice, causeNodeId }];
    }
    case "unpinned-volume":
      // A global service has a volume on each node by design.
      if (services.every(({ spec }) => spec.mode.type.startsWith("global"))) return [];
      return [{ ...about, code, ...wordingOf(code, stack) }];
    case "no-standby":
    case "manual-failover":
      return [{ ...about, code, ...wordingOf(code, stack) }];
  }
}

/** A volume that the regular backups lack, although nobody has excluded it and none has failed. */
function backupRisks({ view, nowMs }: StatusContext, data: LocalData): Instance[] {
  const { name, stack, services, pin } = data;
  if (pin?.isCreated !== true || pathOfPin(name) !== undefined) return [];
  if (!hasRegularBackups(view) || backupTimeOf(view, pin) !== undefined) return [];
  const offsite = offsiteOf(view);
  if (offsite?.settings.exclude.includes(name) === true) return [];
  if (offsite !== undefined && offsiteProblem(offsite, nowMs) !== undefined) return [];
  const advice =
    offsite === undefined
      ? "Run `swarm-node backup FILE --all --key-file KEY_FILE`."
      : "Run `swarm-node offsite run`, or wait for the next backup.";
  const title = "These volumes are in no backup yet";
  return [{ code: "not-backed-up", name, stack, services, title, advice }];
}

/** The stacks that call the volume their own, although another stack has created it. */
function sharingRisks(view: View, { name, services }: LocalData): Instance[] {
  return services.flatMap((service) => {
    const mount = service.spec.task.container.mounts?.find(({ source }) => source === name);
    const owner = mount && foreignOwnerOf(view, mount);
    if (owner === undefined || !stackExists(view, owner)) return [];
    return {
      code: "foreign-volume",
      name,
      stack: stackNameOf(service.spec),
      services: [service],
      title: `These volumes have the data of the stack ${owner}`,
      advice:
        "Remove the volume's `name`, or share it with `external: true`. Then run `swarm-node deploy`.",
    };
  });
}

/** The processes from before each service had a user. Only a node that runs as root has users. */
function userRisks(view: View, { services }: Scope): Instance[] {
  const shared = services.filter(({ spec }) => lacksOwnUser(spec.task.container));
  const isRoot = ({ description }: Node): boolean =>
    description !== undefined && switchesUsers(description.engine);
  if (shared.length === 0 || ![...view.list("node")].some(isRoot)) return [];
  const first = canConvertServices(view)
    ? ""
    : " First update all nodes: `swarm-node machine update`.";
  return shared.map((service) => {
    const stack = stackNameOf(service.spec);
    const { title, advice } = wordingOf("shared-user", stack);
    const { name } = service.spec;
    return { code: "shared-user", name, stack, services: [service], title, advice: advice + first };
  });
}

/** The ways to a service that earlier releases left open. */
function accessRisks(view: View, service: Service): Instance[] {
  const { spec } = service;
  const stack = stackNameOf(spec);
  const codes = [
    ...(bypassesOf(spec).length > 0 ? (["bypassed-route"] as const) : []),
    ...(awaitsIsolation(view, service) ? (["not-isolated"] as const) : []),
  ];
  // A stack of `docker stack deploy` has no revisions, and gets the command.
  const deployed = codes.length > 0 && findStack(view, stack) !== undefined ? stack : "";
  const about = { name: spec.name, stack, services: [service] };
  return codes.map((code) => ({ ...about, code, ...wordingOf(code, deployed) }));
}

function outageRisks(view: View, outage: Outage, hasData: boolean): Instance[] {
  const { service, nodeId, reasons } = outage;
  const { name, mode } = service.spec;
  const stack = stackNameOf(service.spec);
  const instance = (code: RiskCode, wording: Wording): Instance => ({
    code,
    name,
    stack,
    services: [service],
    ...wording,
  });
  const node = namedNode(view, nodeId).name;
  const risks = reasons.flatMap((code) => {
    if (code === "no-other-node" || code === "not-restarted") {
      return instance(code, wordingOf(code, stack));
    }
    if (code !== "one-route-node") return [];
    return instance(code, {
      title: `Only node ${node} serves the routes of these services`,
      advice: `Run \`swarm-node node update --label-rm ${SERVE_ROUTES_LABEL} NODE\` for another node.`,
    });
  });
  // More replicas would not help a service with a volume, and might harm one without clients.
  const hasClients = routesOf(service).length + (service.endpoint?.ports.length ?? 0) > 0;
  if (reasons.length > 0 || hasData || !hasClients || mode.type !== "replicated") return risks;
  if (mode.replicas === 1) return [instance("single-replica", wordingOf("single-replica", stack))];
  return [
    instance("shared-node", {
      title: `All replicas of these services are on node ${node}`,
      advice: "Run `swarm-node service rebalance`.",
    }),
  ];
}

async function clusterRisks({ view, pause }: StatusContext, scope: Scope): Promise<Risk[]> {
  const risks: Risk[] = [];
  const specs = scope.services.map(({ spec }) => spec);
  for (const [stack, own] of groupBy(specs, stackNameOf)) {
    for (const { cause, text, advice } of explainClusters(view, own)) {
      if (cause !== "cluster-shares-node") continue;
      const members = own.filter((spec) => clusterOfService(view, spec) !== undefined);
      const isAccepted = isRiskAccepted(members, "shared-node");
      risks.push({ code: "shared-node", stack, text, advice: advice.join(" "), isAccepted });
    }
    await pause();
  }
  return risks;
}

function toLines(instances: readonly Instance[]): Risk[] {
  const isAccepted = ({ services, code }: Instance): boolean =>
    isRiskAccepted(
      services.map(({ spec }) => spec),
      code,
    );
  const groups = groupBy(instances, (each) =>
    JSON.stringify([each.stack, each.title, each.advice, isAccepted(each)]),
  );
  return Array.from(groups.values(), (group) => {
    const [{ code, stack, title, advice, causeNodeId }] = group;
    const names = [...new Set(group.map(({ name }) => name))].sort();
    const text = `${title}: ${abbreviateList(names, STATUS_NAMES_MAX, String)}.`;
    return { code, stack, text, advice, causeNodeId, isAccepted: isAccepted(group[0]) };
  });
}

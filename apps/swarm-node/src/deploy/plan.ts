import type {
  Client,
  RevisionSourceJson,
  StackChangeJson,
  StackDataJson,
  StackPlanJson,
} from "@waggle/client";
import type { DeployResult, FolderPlan, VolumeFill } from "@waggle/deploy";
import { counted, renderLines, sizeText } from "../io/output.ts";
import { sourceText } from "../io/revisions.ts";
import { outageLines, type SharedAdvice, sharedAdviceOf } from "./outage.ts";

const SIGNS = { create: "+", update: "~", remove: "-", run: ">" } as const;

/**
 * One line for each object that changes, with its differences below it. In a terminal, objects that
 * change in the same way share these lines.
 */
export function renderPlan(
  name: string,
  plan: StackPlanJson,
  source?: RevisionSourceJson,
  isTerminal = false,
): string {
  const { Changes: changes, Clusters: clusters = [] } = plan;
  if (changes.length === 0) {
    return plan.Restores
      ? `No service of the stack ${name} changes.\n`
      : `No changes: the stack ${name} is up to date.\n`;
  }
  const restarts = changes.reduce((sum, change) => sum + change.Restarts, 0);
  const members = clusters.flatMap(({ Services }) => (Services.length > 1 ? Services : []));
  // Omit the outage notice for cluster members: while one restarts, the others keep serving.
  const shown = changes.map((change) =>
    members.includes(change.Name) ? { ...change, Outage: undefined } : change,
  );
  const advice = sharedAdviceOf(shown);
  const lines = [
    `Plan for the stack ${name}:`,
    ...sourceLines(plan, source),
    ...(plan.Point
      ? [`  > take the point ${plan.Point.Name} of ${plan.Point.Volumes.join(", ")}`]
      : []),
    ...(isTerminal ? mergeAlike(shown) : shown).flatMap((change) => linesOf(change, advice)),
    ...Array.from(advice, ([text, names]) => `  to keep ${names.join(", ")} available, ${text}`),
    ...clusters
      .filter(({ Services }) => changesAny(plan, Services))
      .map(
        ({ Services, Size }) =>
          `  cluster of ${Size}: ${Services.join(", ")} (members are replaced one at a time; \`x-cluster\` overrules this)`,
      ),
    `${counted(changes.length, "change")}; ${restarts === 0 ? "nothing restarts" : counted(restarts, "task restarts", "tasks restart")}.`,
  ];
  return renderLines(lines);
}

function changesAny({ Changes: changes }: StackPlanJson, services: readonly string[]): boolean {
  return changes.some(
    ({ Kind, Name }) => (Kind === "service" || Kind === "job") && services.includes(Name),
  );
}

/** The commit that is deployed, and the one that will be. */
function sourceLines(
  { Present: present, Restores: restored, Version: version }: StackPlanJson,
  source: RevisionSourceJson | undefined,
): string[] {
  if ((source ?? present?.Source ?? restored) === undefined) return [];
  const from = present && `  from ${sourceText(`revision ${present.Number}`, present.Source)}`;
  const to = `  to ${sourceText(`revision ${restored?.Number ?? version + 1}`, source)}`;
  return from === undefined ? [to] : [from, to];
}

/** Merges the changes that have the same differences into one, which names all their objects. */
function mergeAlike(changes: readonly StackChangeJson[]): StackChangeJson[] {
  const merged = new Map<string, StackChangeJson>();
  for (const change of changes) {
    const { Action, Kind, Name, Details, Restarts, Outage } = change;
    const key = JSON.stringify([Action, Kind, Details, Restarts > 0, Outage]);
    const earlier = merged.get(key);
    const both = earlier && {
      Name: `${earlier.Name}, ${Name}`,
      Restarts: earlier.Restarts + Restarts,
    };
    merged.set(key, { ...change, ...both });
  }
  return [...merged.values()];
}

function linesOf(
  { Action, Kind, Name, Details, Restarts, Outage }: StackChangeJson,
  shared: SharedAdvice,
): string[] {
  const restarts = Restarts === 0 ? "" : ` (restarts ${counted(Restarts, "task")})`;
  return [
    `  ${SIGNS[Action]} ${Action} ${Kind} ${Name}${restarts}`,
    ...[...Details, ...(Outage ? outageLines(Outage, shared) : [])].map(
      (detail) => `      ${detail}`,
    ),
  ];
}

/**
 * Renders the plan's Data section. It lists the volumes and host paths of changed services, and
 * those that are filled, start empty, or have copies on other nodes.
 */
export function renderData(plan: StackPlanJson, folders: FolderPlan): string {
  const places = (plan.Data ?? []).flatMap((place) => {
    const fill = folders.fills.find(({ folder }) => folder.name === place.Name);
    const isSettled = fill === undefined && !place.StartsEmpty && place.OtherNodes.length === 0;
    if (isSettled && !changesAny(plan, place.Services)) return [];
    return `  ${subjectOf(place)}: ${factsOf(place, fill).join(", ")}`;
  });
  return places.length === 0 ? "" : renderLines(["Data:", ...places]);
}

function subjectOf({ Kind, Name, Target, Services }: StackDataJson): string {
  const users = Services.join(", ");
  if (Kind === "image") return `volume ${Name} (${Target ?? ""} of ${users})`;
  return `${Kind} ${Name} (${users})`;
}

function factsOf(
  {
    Pinned,
    Node,
    Forecast,
    OtherNodes,
    StartsEmpty,
    Bytes,
    StandbyEveryMs,
    StandbyKeepMs,
  }: StackDataJson,
  fill: VolumeFill | undefined,
): string[] {
  // Filling a volume pins it to the planned node.
  const on = Forecast === true && fill === undefined ? "probably on" : "on";
  const start = fill ? `filled from ${fill.folder.shown}, ${sizeText(fill.bytes)}` : "starts empty";
  const node = Pinned ? "no node yet" : "each node has its own";
  const others = Node === undefined ? "exists on" : "not used: the copy on";
  return [
    Node === undefined ? node : `${on} ${Node.Hostname}`,
    ...(StartsEmpty ? [start] : Bytes === undefined ? [] : [sizeText(Bytes)]),
    ...(OtherNodes.length === 0 ? [] : [`${others} ${OtherNodes.join(", ")}`]),
    ...(StandbyEveryMs === undefined
      ? []
      : [`standby copy every ${formatInterval(StandbyEveryMs)}`]),
    ...(StandbyKeepMs === undefined ? [] : [`points in time for ${formatInterval(StandbyKeepMs)}`]),
  ];
}

/** Formats an interval. Unlike an age, it is not rounded. */
function formatInterval(ms: number): string {
  if (ms > 86_400_000 && ms % 86_400_000 === 0) return `${ms / 86_400_000} days`;
  if (ms % 3_600_000 === 0) return `${ms / 3_600_000} h`;
  return ms % 60_000 === 0 ? `${ms / 60_000} min` : `${ms / 1_000} s`;
}

/** Names the data that a rollback has restored, as the managers have recorded them. */
export async function describeRestoredData(
  { stacks }: Client,
  { stack, revision }: Pick<DeployResult, "stack" | "revision">,
): Promise<string> {
  const { RestoredData: restored = [], ReplacedRevision: replaced } =
    (await stacks.history(stack)).find(({ Number }) => Number === revision) ?? {};
  const lines = restored.map(
    ({ Volume, Time, Replaced }) =>
      `Volume ${Volume} has its data of ${Time.replace(/\.\d+/, "")}. The later ones are kept as ${Replaced} in \`swarm-node volume history ${Volume}\`.`,
  );
  const [first] = restored;
  if (first !== undefined && replaced !== undefined) {
    lines.push(
      `To undo this rollback, run \`swarm-node stack rollback ${stack} ${replaced} --with-data --point ${first.Replaced}\`.`,
    );
  }
  return renderLines(lines);
}

/** Names the volumes that the plan could not know: only a node sees the `VOLUME`s of an image. */
export async function describeNewVolumes(
  client: Client,
  stack: string,
  { Data: planned }: StackPlanJson,
): Promise<string> {
  if (planned === undefined) return "";
  const known = new Set(planned.map(({ Name }) => Name));
  const lines = new Set<string>();
  for (const { Name, Stack, Target, Services } of await client.volumes.list()) {
    const [service] = Services;
    const isNewVolume = !Name.includes(":") && !known.has(Name);
    if (Stack === stack && Target !== undefined && service !== undefined && isNewVolume) {
      lines.add(`Each replica of ${service} keeps ${Target} in a volume, and stays on its node.`);
    }
  }
  if (lines.size > 0) {
    lines.add(
      'If a service can do without these files, give it `waggle.pin-volumes: "false"` in `deploy.labels`.',
    );
  }
  return renderLines(lines);
}

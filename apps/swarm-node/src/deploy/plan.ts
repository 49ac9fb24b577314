import type { Client, StackDataJson, StackPlanJson } from "@waggle/client";
import { oneLine, sizeText } from "../io/output.ts";
import type { FolderPlan } from "../../../../packages/deploy/src/volumes/project-data.ts";

/** The plan's section on data: each place, its node, and whether it starts empty. */
export function renderData({ Data: data = [] }: StackPlanJson, folders?: FolderPlan): string {
  const lines = [
    ...data.map(
      (place) =>
        `${subjectOf(place)}: ${factsOf(place, folders?.fills.get(place.Name)).join(", ")}`,
    ),
    ...(folders?.lines ?? []),
  ].map((line) => `  ${line}`);
  if (lines.length === 0) return "";
  return ["Data:", ...lines].map((line) => `${oneLine(line)}\n`).join("");
}

function subjectOf({ Kind, Name, Target, Services }: StackDataJson): string {
  const users = Services.join(", ");
  if (Kind === "image") return `volume ${Name} (${Target ?? ""} of ${users})`;
  return `${Kind} ${Name} (${users})`;
}

function factsOf(
  { Pinned, Node, Forecast, OtherNodes, StartsEmpty, Bytes }: StackDataJson,
  fill: string | undefined,
): string[] {
  // A fill pins the volume to the node of the plan.
  const on = Forecast === true && fill === undefined ? "probably on" : "on";
  const start = fill ?? "starts empty";
  const node = Pinned ? "no node yet" : "each node has its own";
  const others = Node === undefined ? "exists on" : "not used: the copy on";
  return [
    Node === undefined ? node : `${on} ${Node.Hostname}`,
    ...(StartsEmpty ? [start] : Bytes === undefined ? [] : [sizeText(Bytes)]),
    ...(OtherNodes.length === 0 ? [] : [`${others} ${OtherNodes.join(", ")}`]),
  ];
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
    const isVolume = !Name.includes(":");
    if (
      Stack === stack &&
      Target !== undefined &&
      service !== undefined &&
      isVolume &&
      !known.has(Name)
    )
      lines.add(`Each replica of ${service} keeps ${Target} in a volume, and stays on its node.`);
  }
  if (lines.size > 0)
    lines.add(
      'If a service can do without these files, give it `waggle.pin-volumes: "false"` in `deploy.labels`.',
    );
  return [...lines].map((line) => `${oneLine(line)}\n`).join("");
}

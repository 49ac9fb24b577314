import type { Client, PinnedVolumeJson } from "@waggle/client";
import { type CliIo, explainInterrupt } from "../../io/cli-io.ts";
import { oneLine } from "../../io/output.ts";
import { nodeText, statusOf } from "./volume-table.ts";
import { describeIdleServices, waitForVolumeTasks } from "./volume-tasks.ts";

export const DETACH_OPTION_HELP = "do not wait; `volume ls` shows the progress";

interface FollowOptions {
  readonly detach: boolean;
  /** Replaces the lines about the result. */
  readonly describe?: (arrived: PinnedVolumeJson) => string;
}

/** Shows the progress of a move until it has ended, and its tasks run again. */
export async function followVolumeMove(
  client: Client,
  begun: PinnedVolumeJson,
  { detach, describe }: FollowOptions,
  io: CliIo,
): Promise<void> {
  const { Name: name } = begun;
  for (const warning of begun.Warnings ?? []) io.err(`Warning: ${oneLine(warning)}\n`);
  if (detach) {
    io.out(`${name}\n`);
    return;
  }
  const group = begun.Move?.GroupID;
  const others = (group === undefined ? [] : await client.volumes.list())
    .filter(({ Name, Move }) => Name !== name && Move?.GroupID === group)
    .map(({ Name }) => Name);
  const isFailover = begun.Move?.Failover === true;
  if (others.length > 0 && !isFailover && describe === undefined) {
    io.err(`${name}: its services also mount ${others.join(", ")}, so all move together\n`);
  }
  // A newer copy may have arrived while the user was reading the prompt.
  const copyTime = begun.Move?.CopyTime?.replace(/\.\d+/, "");
  if (copyTime !== undefined) io.err(`${name}: starting from the copy of ${copyTime}\n`);
  let shown = "";
  const onProgress = (volume: PinnedVolumeJson): void => {
    const line = `${name}: ${oneLine(statusOf(volume))}\n`;
    if (line !== shown) io.err((shown = line));
  };
  const arrived = await client.volumes
    .waitForMove(begun, { onProgress, signal: io.signal })
    .catch(explainInterrupt(io, "interrupted. The managers continue: see `swarm-node volume ls`."));
  const { Node: node } = arrived;
  const places = [name, ...others].map((each) => `Volume ${each} is on node ${nodeText(node)}.\n`);
  io.out(describe?.(arrived) ?? places.join(""));
  // After a restore, the former node of a volume may never have had it.
  const hadCopy = begun.Copies.some(({ Node }) => Node.ID === begun.Node?.ID);
  if (
    hadCopy &&
    begun.Node !== undefined &&
    begun.Node.State !== "removed" &&
    begun.Node.ID !== node?.ID
  ) {
    io.out(
      isFailover
        ? `The later writes stay on node ${nodeText(begun.Node)}. No task uses them, even if that node returns.\n`
        : `Node ${nodeText(begun.Node)} keeps its copy, which no task uses.\n`,
    );
  }
  if (begun.Move === undefined) return;
  await waitForVolumeTasks(client, [name, ...others], io);
  const idle = await describeIdleServices(client, [name, ...others]);
  if (idle !== "") io.err(idle);
}

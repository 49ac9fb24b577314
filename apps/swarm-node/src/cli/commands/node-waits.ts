import { type Command, InvalidArgumentError, Option } from "commander";
import type { SwarmSpecJson } from "@waggle/client";
import type { CliIo } from "../../io/cli-io.ts";
import { readDurationMs } from "../arguments.ts";
import { withClient } from "../context.ts";

/** How long the swarm waits for its nodes, in milliseconds. */
export interface NodeWaits {
  readonly downAfter?: number;
  readonly restartWait?: number;
}

export function downAfterOption(): Option {
  return new Option(
    "--down-after <duration>",
    "time from the crash of a node until its tasks are replaced (new swarms: 2.5s)",
  ).argParser(readWait);
}

export function restartWaitOption(): Option {
  return new Option(
    "--restart-wait <duration>",
    "time that a node gets to return from an orderly stop (new swarms: 60s)",
  ).argParser(readWait);
}

/** The part of a swarm's spec with these times. The API keeps those that are absent. */
export function nodeWaitsSpec({ downAfter, restartWait }: NodeWaits): SwarmSpecJson {
  const nanoseconds = (ms: number | undefined, factor: number): number | undefined =>
    ms === undefined ? undefined : Math.round(ms) * factor * 1e6;
  return {
    Dispatcher: {
      HeartbeatPeriod: nanoseconds(downAfter, 2),
      RestartPeriod: nanoseconds(restartWait, 1),
    },
  };
}

/** Adds `update`. */
export function addUpdateCommand(program: Command, io: CliIo): void {
  program
    .command("update")
    .description(
      "change how long the swarm waits for nodes that crash or restart, and whether it pins volumes",
    )
    .addOption(downAfterOption())
    .addOption(restartWaitOption())
    .option(
      "--pin-volumes",
      "keep tasks on the node of their local volumes, also without the label waggle.pin-volumes",
    )
    .option(
      "--no-pin-volumes",
      "pin only the volumes of services with that label; existing pins stay (new swarms)",
    )
    .action(async (options: NodeWaits & { readonly pinVolumes?: boolean }, command: Command) => {
      const { pinVolumes: PinVolumes } = options;
      if (!hasNodeWaits(options) && PinVolumes === undefined)
        command.error(
          "error: use --down-after or --restart-wait, or --pin-volumes or --no-pin-volumes",
        );
      await withClient(command, io, (client) =>
        client.swarm.update((spec) => ({ ...spec, ...nodeWaitsSpec(options), PinVolumes })),
      );
      io.out("Swarm updated.\n");
    });
}

export function hasNodeWaits({ downAfter, restartWait }: NodeWaits): boolean {
  return downAfter !== undefined || restartWait !== undefined;
}

/** The API takes 0 as absent. */
function readWait(text: string): number {
  const ms = readDurationMs(text) ?? 0;
  if (ms < 1) throw new InvalidArgumentError("Expected a duration above 0, such as 10s or 2m.");
  return ms;
}

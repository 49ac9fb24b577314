import { InvalidArgumentError, Option } from "commander";
import { type Client, isClientError } from "@waggle/client";
import { type CliIo, progressLines } from "../../io/cli-io.ts";
import { readDurationMs } from "../arguments.ts";
import type { CliCommand } from "../context.ts";

interface ExportOptions {
  readonly output?: string;
  readonly maxPause?: number;
  readonly asIs: boolean;
}

const CHANGING =
  "Warning: tasks may write during this export. A copy of a running database is no backup: stop it, or use its dump command.";

export function maxPauseOption(): Option {
  const help = "how long containers may be paused (default: as for the standby copy, or 5s)";
  return new Option("--max-pause <duration>", help).argParser((text) => {
    const ms = readDurationMs(text);
    if (ms === undefined) throw new InvalidArgumentError("expected a duration, such as 10s.");
    return ms;
  });
}

/** `volume export` */
export function addExportCommand(volume: CliCommand, nameHelp: string, io: CliIo): void {
  volume
    .subcommand("export", "write the content of a volume at one instant as a tar archive")
    .argument("<volume>", nameHelp)
    .option("-o, --output <file>", "a new file (default: standard output)")
    .addOption(maxPauseOption())
    .flag("--as-is", "make no copy and no pause, and take the files while they change")
    .clientAction(async (client, name: string, options: ExportOptions) => {
      const { saveArchive } = await import("../../io/archives.ts");
      await saveArchive(archiveOf(client, name, options, io), options.output);
    });
}

async function* archiveOf(
  { volumes }: Client,
  name: string,
  { maxPause: maxPauseMs, asIs }: ExportOptions,
  io: CliIo,
): AsyncGenerator<Uint8Array> {
  const [say, { signal }] = [progressLines(io), io];
  const onWarning = (warning: string): void => say(`Warning: ${warning}`);
  let hasBegun = false;
  try {
    const how = { maxPauseMs, asIs, signal, orStandby: true };
    for await (const part of volumes.exportTogether([name], how)) {
      if (part instanceof Uint8Array) {
        hasBegun = true;
        yield part;
      } else if (part.Progress !== undefined) say(`${name}: ${part.Progress}`);
      else {
        if (part.Warning !== undefined) onWarning(part.Warning);
        if (part.Consistent !== true) say(CHANGING);
      }
    }
  } catch (error) {
    if (!isClientError(error) || error.message !== "page not found") throw error;
    say(CHANGING);
  }
  // The manager is of an earlier release, or this request says why there are no data.
  if (!hasBegun) yield* volumes.export(name, { onWarning, signal });
}

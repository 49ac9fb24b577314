import { InvalidArgumentError, Option } from "commander";
import { type CliIo, progressLines } from "../../io/cli-io.ts";
import { readDurationMs } from "../arguments.ts";
import type { CliCommand } from "../context.ts";

interface ExportOptions {
  readonly output?: string;
  readonly maxPause?: number;
  readonly asIs: boolean;
}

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
      const { exportVolume } = await import("@waggle/node/internal/backups");
      const how = { maxPauseMs: options.maxPause, asIs: options.asIs, signal: io.signal };
      await saveArchive(exportVolume(client, name, how, progressLines(io)), options.output);
    });
}

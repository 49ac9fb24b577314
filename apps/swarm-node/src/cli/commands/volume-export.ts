import { InvalidArgumentError, Option } from "commander";
import { type CliIo, progressLines } from "../../io/cli-io.ts";
import { recordSecret } from "../../io/secret-files.ts";
import { readDurationMs } from "../arguments.ts";
import type { CliCommand } from "../context.ts";
import { NODE_NAME, resolveSelf } from "../objects.ts";
import { findEntry, POINT_ARGUMENT_HELP } from "./volume-history.ts";

interface ExportOptions {
  readonly output?: string;
  readonly maxPause?: number;
  readonly asIs: boolean;
  readonly point?: string;
  readonly node?: string;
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
    .subcommand("export", "export a consistent snapshot of a volume as a tar archive")
    .argument("<volume>", nameHelp)
    .option("-o, --output <file>", "file to create (default: standard output)")
    .option("--point <point>", `export a recovery point: ${POINT_ARGUMENT_HELP}`)
    .addOption(
      new Option(
        "--node <node>",
        `export the old copy or the standby copy on this node: ${NODE_NAME}`,
      ).conflicts("point"),
    )
    .addOption(maxPauseOption())
    .flag("--as-is", "read the live files while they may change, without copying or pausing")
    .clientAction(async (client, name: string, options: ExportOptions) => {
      const { saveArchive } = await import("../../io/archives.ts");
      const { exportVolume } = await import("@waggle/node/internal/backups");
      const point =
        options.point === undefined
          ? undefined
          : findEntry(await client.volumes.history(name), name, options.point).ID;
      const node = options.node && (await resolveSelf(client, options.node));
      const exportOptions = {
        point,
        node,
        maxPauseMs: options.maxPause,
        asIs: options.asIs,
        signal: io.signal,
      };
      await saveArchive(
        exportVolume(client, name, exportOptions, progressLines(io)),
        options.output,
      );
      if (options.output !== undefined && options.output !== "-") {
        await recordSecret(options.output, io);
      }
    });
}

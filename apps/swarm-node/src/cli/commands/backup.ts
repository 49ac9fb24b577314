import { Option } from "commander";
import type { RestoreOptions, SaveOptions } from "../../backup.ts";
import { type CliIo, explainInterrupt } from "../../io/cli-io.ts";
import { collect } from "../../io/output.ts";
import { PAUSED } from "../../offsite/render.ts";
import type { CliCommand } from "../context.ts";
import { addBucketOptions } from "./offsite.ts";
import { untilRestoredServicesRun } from "./restore-tasks.ts";
import { advertiseOption, availabilityOption, listenOption } from "./swarm.ts";
import { maxPauseOption } from "./volume-export.ts";

function optionImplyingAll(flags: string, description: string): Option {
  return new Option(flags, `with --all: ${description}`).implies({ all: true });
}

/** `backup` and `restore` */
export function addBackupCommands(program: CliCommand, io: CliIo): void {
  program
    .subcommand("backup", "back up the running swarm to an encrypted file (managers only)")
    .argument("<file>", "file to create, or - for standard output")
    .option(
      "--key-file <path>",
      "encryption key file, created if it does not exist (default: the autolock unlock key)",
    )
    .option("--with-layers", "include the images and bundles stored on the managers")
    .option(
      "--all",
      "include images, bundles and all pinned volumes; fails if a volume cannot be copied",
    )
    .addOption(optionImplyingAll("--exclude <volume>", "exclude this volume").argParser(collect))
    .addOption(
      optionImplyingAll(
        "--as-is <volume>",
        "copy this volume live, while its files may change",
      ).argParser(collect),
    )
    .addOption(maxPauseOption().implies({ all: true }))
    .addOption(
      optionImplyingAll(
        "--no-encrypt-data",
        "encrypt only the state, so that restic can deduplicate the rest",
      ),
    )
    .clientAction(async (client, file: string, options: SaveOptions) => {
      const { saveBackup } = await import("../../backup.ts");
      await saveBackup(client, { ...options, file }, io);
    });
  const restore = program
    .subcommand(
      "restore",
      "restore a swarm from a backup. This node becomes the only manager, and the volumes of" +
        " lost nodes are restored. The node must be in no swarm, or in an empty one. Run the" +
        " command again to resume",
    )
    .argument(
      "<file>",
      "file created by `swarm-node backup`, s3://BUCKET/PREFIX[/NAME], or - for standard input",
    )
    .option("--key-file <path>", "backup key file (default: read the key from standard input)")
    .addOption(listenOption())
    .addOption(advertiseOption())
    .addOption(
      availabilityOption(
        "availability of this node; with pause, tasks wait for other nodes (default: as in the backup)",
      ),
    )
    .flag(
      "--without-nodes",
      "also remove the workers, and do not contact any former node; use it when all machines" +
        " are new, or for a separate copy of the swarm",
    )
    .option(
      "--node <node>",
      "name or ID of the node that receives the volumes (default: this node)",
    )
    .flag("--force", "restore the volumes of lost nodes even if newer data may exist")
    .flag("--dry-run", "only check the file and the key, and print what would be restored");
  addBucketOptions(restore)
    .formatOption()
    .clientAction(async (client, file: string, options: RestoreOptions) => {
      const { restoreFromBackupFile } = await import("../../backup.ts");
      const restored = await restoreFromBackupFile(client, { ...options, file }, io);
      if (options.dryRun) return;
      // Only a hint: the restore has succeeded, and `explain` shows the pause too.
      const offsite = await client.offsite.inspect().catch(() => undefined);
      if (offsite?.Problem === "paused") io.err(`${PAUSED}\n`);
      await untilRestoredServicesRun(client, restored, options, io).catch(
        explainInterrupt(
          io,
          "interrupted. The swarm is restored, and the managers start its tasks.",
        ),
      );
    });
}

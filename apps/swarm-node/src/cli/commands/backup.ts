import { Option } from "commander";
import type { RestoreOptions, SaveOptions } from "../../backup.ts";
import { type CliIo, explainInterrupt } from "../../io/cli-io.ts";
import { collect } from "../../io/output.ts";
import type { CliCommand } from "../context.ts";
import { untilRestoredServicesRun } from "./restore-tasks.ts";
import { advertiseOption, availabilityOption, listenOption } from "./swarm.ts";
import { maxPauseOption } from "./volume-export.ts";

function ofAll(flags: string, description: string): Option {
  return new Option(flags, `with --all: ${description}`).implies({ all: true });
}

/** `backup` and `restore` */
export function addBackupCommands(program: CliCommand, io: CliIo): void {
  program
    .subcommand(
      "backup",
      "write the state of the swarm to an encrypted file, while the swarm runs (only on managers)",
    )
    .argument("<file>", "a new file, or - for standard output")
    .option(
      "--key-file <path>",
      "file with the key that encrypts the backup; it is created if it does not exist (default: the unlock key of autolock)",
    )
    .option("--with-layers", "add the images and bundles that the managers store")
    .option("--all", "add these, and all pinned volumes; fails if a volume cannot be copied")
    .addOption(ofAll("--exclude <volume>", "leave this volume out").argParser(collect))
    .addOption(ofAll("--as-is <volume>", "take its files while they change").argParser(collect))
    .addOption(maxPauseOption().implies({ all: true }))
    .addOption(
      ofAll("--no-encrypt-data", "encrypt only the state, so that restic can deduplicate the rest"),
    )
    .clientAction(async (client, file: string, options: SaveOptions) => {
      const { saveBackup } = await import("../../backup.ts");
      await saveBackup(client, { ...options, file }, io);
    });
  program
    .subcommand(
      "restore",
      "make this node, which is in no swarm or an empty one, the only manager of the swarm in a backup, and restore the volumes of lost nodes. Run it again to continue",
    )
    .argument("<file>", "a file of `swarm-node backup`, or - for standard input")
    .option(
      "--key-file <path>",
      "file with the key of the backup (default: read the key from standard input)",
    )
    .addOption(listenOption())
    .addOption(advertiseOption())
    .addOption(
      availabilityOption(
        "of this node; with pause, tasks wait for other nodes (default: as in the backup)",
      ),
    )
    .flag(
      "--without-nodes",
      "remove the workers too, and contact no former node: for all new machines, or for a separate copy",
    )
    .option("--node <node>", "name or id of the node that gets the volumes (default: this one)")
    .flag("--force", "restore the volumes of lost nodes also where newer data may exist")
    .flag("--dry-run", "only check the file and the key, and print what would be restored")
    .formatOption()
    .clientAction(async (client, file: string, options: RestoreOptions) => {
      const { sendBackup } = await import("../../backup.ts");
      const restored = await sendBackup(client, { ...options, file }, io);
      if (options.dryRun) return;
      await untilRestoredServicesRun(client, restored, options, io).catch(
        explainInterrupt(
          io,
          "interrupted. The swarm is restored, and the managers start its tasks.",
        ),
      );
    });
}

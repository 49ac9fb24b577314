import type { RestoreOptions, SaveOptions } from "../../backup.ts";
import type { CliIo } from "../../io/cli-io.ts";
import type { CliCommand } from "../context.ts";
import { advertiseOption, availabilityOption, listenOption } from "./swarm.ts";

/** `backup` and `restore` */
export function addBackupCommands(program: CliCommand, io: CliIo): void {
  program
    .subcommand(
      "backup",
      "write the state of the swarm to an encrypted file, while the swarm runs (only on managers)",
    )
    .argument("<file>", "a new file")
    .option(
      "--key-file <path>",
      "file with the key that encrypts the backup; it is created if it does not exist (default: the unlock key of autolock)",
    )
    .option("--with-layers", "add the images and bundles that the managers store")
    .clientAction(async (client, file: string, options: SaveOptions) => {
      const { saveBackup } = await import("../../backup.ts");
      await saveBackup(client, { ...options, file }, io);
    });
  program
    .subcommand(
      "restore",
      "make this node, which is in no swarm, the only manager of the swarm in a backup",
    )
    .argument("<file>", "a file of `swarm-node backup`")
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
    .flag("--dry-run", "only check the file and the key, and print what would be restored")
    .formatOption()
    .clientAction(async (client, file: string, options: RestoreOptions) => {
      const { sendBackup } = await import("../../backup.ts");
      await sendBackup(client, { ...options, file }, io);
    });
}

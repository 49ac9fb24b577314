import { Option } from "commander";
import type { CliIo } from "../../io/cli-io.ts";
import { byName } from "../../io/output.ts";
import type { CliCommand } from "../context.ts";
import { NODE_NAME, removeEach, resolveSelf } from "../objects.ts";
import {
  confirmCopyRemoval,
  confirmReplacingImport,
  confirmReplacingMove,
  confirmVolumeRemoval,
  YES_OPTION_HELP,
} from "./confirm-deletion.ts";
import { ALONE_OPTION_HELP, refuseArchiveOfMember } from "./volume-cluster.ts";
import { addExportCommand } from "./volume-export.ts";
import { addFailoverCommand } from "./volume-failover.ts";
import { DETACH_OPTION_HELP, followVolumeMove } from "./volume-follow.ts";
import { measureCopies, newerDataWarnings, releaseText } from "./volume-warnings.ts";
import { addRestoreCommands } from "./volume-restore.ts";
import { renderVolumes } from "./volume-table.ts";
import { removeVolume } from "./volume-tasks.ts";

interface MoveOptions {
  readonly replace: boolean;
  readonly alone?: true;
  readonly detach: boolean;
  readonly yes: boolean;
  /** Only for `move`. */
  readonly copy: boolean;
  /** Only for `import` and `rm`. */
  readonly node?: string;
}

const NAME = "volume name, or its key in the Compose project";

/** `volume ls | rm | move | failover | history | restore | export | import | release` */
export function addVolumeCommands(program: CliCommand, io: CliIo): void {
  const volume = program.subcommand("volume", "manage local volumes that are pinned to a node");
  volume
    .listCommand("list pinned volumes with their nodes, sizes, standby copies and old copies")
    .option("-a, --all", "include unpinned volumes")
    .printAction(renderVolumes, async ({ volumes }, { all }: { readonly all?: boolean }) =>
      (await volumes.list({ all, size: true })).sort(byName),
    );
  volume
    .removeCommand("delete volumes that no service mounts, on all nodes")
    .argument("<volume...>", NAME)
    .option("--node <node>", `delete only the old copy on this node: ${NODE_NAME}`)
    .flag("-y, --yes", YES_OPTION_HELP)
    .clientAction(async (client, names: string[], options: Pick<MoveOptions, "node" | "yes">) => {
      if (options.node === "") throw new Error("the node's name is empty. Nothing changed.");
      const node = options.node && (await resolveSelf(client, options.node));
      const promptContext = { client, io, yes: options.yes };
      if (node === undefined) await confirmVolumeRemoval(promptContext, names);
      else await confirmCopyRemoval(promptContext, names, node);
      await removeEach(names, io, (name) => removeVolume(client, { name, node }, io));
    });
  volume
    .subcommand(
      "move",
      "move a volume, and the other volumes of its services, to another node. Their tasks" +
        " stop while the final changes are copied, then start on the new node. The old copy is" +
        " kept",
    )
    .argument("<volume>", NAME)
    .argument("<node>", `${NODE_NAME}; the volume's own node cancels a move`)
    .flag("--replace", "delete an existing volume of this name on the node, such as an old copy")
    .addOption(
      new Option("--no-copy", "use the existing volume on the node without copying").conflicts(
        "replace",
      ),
    )
    .option("--alone", ALONE_OPTION_HELP)
    .flag("-y, --yes", YES_OPTION_HELP)
    .flag("-d, --detach", DETACH_OPTION_HELP)
    .clientAction(async (client, name: string, given: string, options: MoveOptions) => {
      const node = await resolveSelf(client, given);
      if (options.replace) await confirmReplacingMove({ client, io, yes: options.yes }, name, node);
      const requestOptions = {
        replace: options.replace,
        noCopy: !options.copy,
        alone: options.alone,
      };
      const before =
        requestOptions.replace || requestOptions.noCopy ? await measureCopies(client) : [];
      const begun = await client.volumes.move(name, node, requestOptions);
      const move = { name, targetId: begun.Move?.To.ID ?? "", replace: requestOptions.replace };
      for (const warning of newerDataWarnings(before, move)) io.err(`Warning: ${warning}\n`);
      await followVolumeMove(client, begun, options, io);
    });
  addFailoverCommand(volume, NAME, io);
  addRestoreCommands(volume, NAME, io);
  addArchiveCommands(volume, io);
  volume
    .subcommand(
      "release",
      "unpin a volume. Its next task starts without the data if it cannot run on a node that stores it",
    )
    .argument("<volume>", NAME)
    .clientAction(async (client, name: string) => {
      await client.volumes.release(name);
      io.out(releaseText(name, await measureCopies(client)));
    });
}

function addArchiveCommands(volume: CliCommand, io: CliIo): void {
  addExportCommand(volume, NAME, io);
  volume
    .subcommand(
      "import",
      "import a tar archive into a volume, and pin the volume. Its tasks are stopped during the import",
    )
    .argument("<volume>", NAME)
    .argument("[file]", "an uncompressed tar archive (default: standard input)")
    .option("--node <node>", `${NODE_NAME} (default: the volume's node)`)
    .flag(
      "--replace",
      "delete an existing volume of this name on the node once the upload is complete",
    )
    .option("--alone", ALONE_OPTION_HELP)
    .flag("-y, --yes", YES_OPTION_HELP)
    .flag("-d, --detach", DETACH_OPTION_HELP)
    .clientAction(async (client, name: string, file: string | undefined, options: MoveOptions) => {
      const { openArchive } = await import("../../io/archives.ts");
      if (options.alone !== true) await refuseArchiveOfMember(client, name);
      const node = options.node && (await resolveSelf(client, options.node));
      // Without a file, standard input carries the archive, so it cannot answer a prompt.
      const yes = options.yes || file === undefined || file === "-";
      if (options.replace) await confirmReplacingImport({ client, io, yes }, name, node);
      const requestOptions = { node, replace: options.replace, alone: options.alone };
      const begun = await client.volumes.import(name, await openArchive(file), requestOptions);
      await followVolumeMove(client, begun, options, io);
    });
}

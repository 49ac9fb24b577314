import { InvalidArgumentError, Option } from "commander";
import type { Client, PinnedVolumeJson } from "@waggle/client";
import type { BucketOptions } from "../../bucket.ts";
import { type CliIo, confirmStart } from "../../io/cli-io.ts";
import { ago, renderLines } from "../../io/output.ts";
import type { CliCommand } from "../context.ts";
import { NODE_NAME, resolveSelf } from "../objects.ts";
import { expandNames } from "../short-names.ts";
import { addBucketOptions } from "./offsite.ts";
import {
  ALONE_OPTION_HELP,
  type MemberPoint,
  findMemberPoints,
  refuseArchiveOfMember,
  skewWarning,
} from "./volume-cluster.ts";
import { DETACH_OPTION_HELP, followVolumeMove } from "./volume-follow.ts";
import {
  describeEntry,
  findEntry,
  POINT_ARGUMENT_HELP,
  renderVolumeHistory,
} from "./volume-history.ts";

interface RestoreOptions extends BucketOptions {
  readonly into?: string | undefined;
  readonly backup?: string;
  readonly keyFile?: string;
  readonly node?: string;
  readonly only: boolean;
  readonly alone?: true;
  readonly allMembers?: true;
  readonly yes: boolean;
  readonly detach: boolean;
}

/** The source of the data to restore. */
interface Source {
  /** A description that completes the message "VOLUME will get the data of …". */
  readonly text: string;
  /** The other volumes that are restored with it. */
  readonly others: readonly string[];
  /** The other members of its cluster, if they are restored too. */
  readonly members?: readonly MemberPoint[];
  /** A warning if the points of the members show different instants. */
  readonly skew?: string | undefined;
  readonly warning?: string | undefined;
  begin(node: string | undefined): Promise<PinnedVolumeJson>;
}

/** `volume history | restore` */
export function addRestoreCommands(volume: CliCommand, nameHelp: string, io: CliIo): void {
  volume
    .subcommand(
      "history",
      "list a volume's recovery points and other copies, as reported by their nodes",
    )
    .argument("<volume>", nameHelp)
    .tableOption()
    .printAction(renderVolumeHistory, ({ volumes }, name: string) => volumes.history(name));
  const command = volume.subcommand(
    "restore",
    "restore a volume from a recovery point or a backup file. Its tasks stop briefly, and the replaced data is set aside",
  );
  command
    .argument("<volume>", nameHelp)
    .argument("[point]", `${POINT_ARGUMENT_HELP} (default, with --into: the current data)`)
    .option(
      "--into <volume>",
      "restore into this volume, which is created if necessary; the source volume is unchanged",
    )
    .option(
      "--backup <file>",
      "restore from a file created by `backup --all`, s3://BUCKET/PREFIX[/NAME], or - for standard input",
    )
    .option("--key-file <path>", "backup key file (default: read the key from standard input)")
    .option(
      "--node <node>",
      `target node for a new volume, or one whose node is lost: ${NODE_NAME} (default: the one with the data)`,
    )
    .flag("--only", "restore only this volume (default: also the other volumes of its services)")
    .option("--alone", ALONE_OPTION_HELP)
    .addOption(
      new Option("--all-members", "restore all members of its cluster together").conflicts([
        "alone",
        "only",
        "into",
        "backup",
      ]),
    )
    .flag("-y, --yes", "do not prompt for confirmation; required without a terminal")
    .flag("-d, --detach", DETACH_OPTION_HELP);
  addBucketOptions(command).clientAction(
    async (client, name: string, point: string | undefined, options: RestoreOptions) => {
      if (options.into === "") {
        throw new InvalidArgumentError("the name after --into is empty. Nothing changed.");
      }
      const given = options.into === undefined ? [] : [options.into];
      const [into] = await expandNames(command, "volume", given, { client, io });
      await restore(client, { name, point }, { ...options, into }, io);
    },
  );
}

async function restore(
  client: Client,
  { name, point }: { readonly name: string; readonly point: string | undefined },
  options: RestoreOptions,
  io: CliIo,
): Promise<void> {
  const { into = name, backup } = options;
  if (backup !== undefined && point !== undefined) {
    throw new InvalidArgumentError("name either a point or --backup. Nothing changed.");
  }
  if (backup !== undefined && options.alone !== true) await refuseArchiveOfMember(client, into);
  const source =
    backup === undefined
      ? await pointSource(client, { name, point }, options)
      : await backupSource(client, name, { ...options, backup }, io);
  const own = [into, ...source.others];
  const ofMembers = (source.members ?? []).flatMap(({ name: first, entry }) =>
    [first, ...entry.Others].map((each) => ({ name: each, text: describeEntry(entry) })),
  );
  const names = [...own, ...ofMembers.map((each) => each.name)];
  const scope = (options.allMembers && " --all-members") ?? (options.alone && " --alone") ?? "";
  const before = (await client.volumes.list({ all: true })).filter(({ Name }) =>
    names.includes(Name),
  );
  await confirm(source, { names: own, before }, options, io);

  const begun = await source.begin(options.node && (await resolveSelf(client, options.node)));
  const describe = ({ Node: node }: PinnedVolumeJson): string => {
    const aside = `before-restore-${(begun.Move?.GroupID ?? "").slice(0, 8)}`;
    const wasHere = before.some(({ Copies }) => Copies.some((copy) => copy.Node.ID === node?.ID));
    return renderLines([
      ...own.map(
        (each) => `Volume ${each} on node ${node?.Hostname} has the data of ${source.text}.`,
      ),
      ...ofMembers.map((each) => `Volume ${each.name} has the data of ${each.text}.`),
      ...(wasHere
        ? [
            `The replaced data are kept in ${names.map((each) => `${each}-${aside}`).join(", ")}, until you run \`swarm-node volume rm\`.`,
            `To undo this: swarm-node volume restore ${into} ${aside}${scope}`,
          ]
        : []),
    ]);
  };
  await followVolumeMove(client, begun, { ...options, describe }, io);
}

async function pointSource(
  client: Client,
  { name, point }: { readonly name: string; readonly point: string | undefined },
  { into, only, alone, allMembers }: RestoreOptions,
): Promise<Source> {
  const { volumes } = client;
  if (point === undefined && into === undefined) {
    throw new InvalidArgumentError(
      `name a point or a time, or add --backup. Nothing changed. \`swarm-node volume history ${name}\` lists the points.`,
    );
  }
  if (point === undefined || point === "now") {
    return {
      text: `${name} as it is now`,
      others: [],
      begin: (node) => volumes.restore(name, "now", { into, node, alone }),
    };
  }
  const entry = findEntry(await volumes.history(name), name, point);
  const isInPlace = (into ?? name) === name;
  const points = allMembers ? await findMemberPoints(client, { name, entry }, point) : [];
  const members =
    points.length === 0
      ? undefined
      : points.map((each) => ({ name: each.name, point: each.entry.ID }));
  return {
    members: points,
    skew: skewWarning([{ name, entry }, ...points]),
    text: isInPlace ? describeEntry(entry) : `${name} at ${describeEntry(entry)}`,
    others: isInPlace && !only ? entry.Others : [],
    warning:
      entry.Damage &&
      `Warning: ${entry.Damage}. If that affects these files, the restore fails, and changes nothing.`,
    begin: (node) => volumes.restore(name, entry.ID, { into, node, only, alone, members }),
  };
}

async function backupSource(
  { volumes }: Client,
  name: string,
  { backup, alone, into = name, ...options }: RestoreOptions & { readonly backup: string },
  io: CliIo,
): Promise<Source> {
  const { openBackupFile } = await import("../../backup.ts");
  const { readVolumeOfBackup, RESTORE_TIMEOUT_MS } = await import("@waggle/node/internal/backups");
  const { content, key } = await openBackupFile(backup, { ...options, volume: name }, io);
  const { atMs, archive } = await readVolumeOfBackup(content, key, name);
  const time = new Date(atMs).toISOString().replace(/\.\d+/, "");
  return {
    text: `${name} in the backup of ${time}, ${ago(time)}`,
    others: [],
    begin: (node) => {
      io.err(`${into}: uploading\n`);
      const how = { node, alone, signal: io.signal, timeoutMs: RESTORE_TIMEOUT_MS };
      return volumes.restoreArchive(into, archive, how);
    },
  };
}

/**
 * Shows what the restore replaces, and prompts for confirmation. A new volume replaces nothing, so
 * it needs no confirmation.
 */
async function confirm(
  { text, warning, skew, members = [] }: Source,
  {
    names,
    before,
  }: { readonly names: readonly string[]; readonly before: readonly PinnedVolumeJson[] },
  { yes }: RestoreOptions,
  io: CliIo,
): Promise<void> {
  const services = [...new Set(before.flatMap(({ Services }) => Services))];
  const lines = [
    `${names.join(", ")} will get the data of ${text}.`,
    ...members.map(
      ({ name, entry }) =>
        `${[name, ...entry.Others].join(", ")} will get the data of ${describeEntry(entry)}.`,
    ),
    services.length > 0 &&
      `${services.join(", ")} will stop for a moment, and start without all other writes.`,
    before.length > 0 && "The current data is set aside, so you can undo this.",
    warning,
    skew,
  ];
  io.err(renderLines(lines.filter((line) => typeof line === "string")));
  if (yes || before.length === 0) return;
  await confirmStart(io, "restore", "Restore this data?");
}

import { waitFor } from "@waggle/client/internal";
import { type Command, InvalidArgumentError } from "commander";
import { type CheckedBackupJson, type FullClient, type OffsiteJson } from "@waggle/client";
import type { ListedBackup } from "@waggle/node/internal/backups";
import type { BucketOptions } from "../../bucket.ts";
import { messageOf, unavailable } from "../../errors.ts";
import { type CliIo, type FormatOptions, print, progressLines } from "../../io/cli-io.ts";
import { ago, collect, renderLines, sizeText } from "../../io/output.ts";
import { renderTable, type TableOptions } from "../../io/table.ts";
import { type CliCommand, withClient } from "../context.ts";
import { maxPauseOption } from "./volume-export.ts";

const POLL_MS = 500;
const DETACH_HELP = "do not wait for the backup";
const NOT_SET = "The swarm makes no off-site backups.";
const CONTINUES = "The leader continues the backup; see `swarm-node offsite status`.";

/** What a restored swarm says about the off-site backups of its original. */
export const PAUSED =
  "Off-site backups are paused, because this swarm was restored. If it replaces the original swarm, run `swarm-node offsite resume`.";

interface SetOptions extends BucketOptions {
  readonly keyFile: string;
  readonly keep: number;
  readonly schedule: string;
  readonly timezone: string;
  readonly exclude?: readonly string[];
  readonly asIs?: readonly string[];
  readonly maxPause?: number;
  readonly detach: boolean;
}

/** Adds the options of {@link BucketOptions}. */
export function addBucketOptions(command: CliCommand): CliCommand {
  return command
    .option("--endpoint <url>", "URL of the S3-compatible service that has the bucket")
    .option("--region <name>", "region of the bucket (default: us-east-1)")
    .option(
      "--credentials-file <path>",
      "file that sets AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or - for standard input",
    )
    .option("--credentials-profile <name>", "profile in the credentials file, if it has several")
    .option(
      "--ca-file <path>",
      "root certificate of the endpoint in PEM format, if it is not publicly trusted",
    );
}

/** `offsite set | status | ls | run | resume | rm` */
export function addOffsiteCommands(program: CliCommand, io: CliIo): void {
  const offsite = program.subcommand("offsite", "schedule backups to an S3-compatible bucket");
  addBucketOptions(
    offsite.subcommand("set", "test a bucket, replace all settings, and make a first backup"),
  )
    .argument("<url>", "s3://BUCKET/PREFIX")
    .requiredOption("--key-file <path>", "encryption key file, created if it does not exist")
    .requiredOption("--keep <count>", "number of complete backups to keep", parseCount)
    .option("--schedule <cron>", "when to make a backup", "0 3 * * *")
    .option("--timezone <name>", "time zone of the schedule", "UTC")
    .option("--exclude <volume>", "exclude this volume", collect)
    .option("--as-is <volume>", "copy this volume live, while its files may change", collect)
    .addOption(maxPauseOption())
    .flag("-d, --detach", DETACH_HELP)
    .clientAction((client, url: string, options: SetOptions) =>
      setBucket(client, url, options, io),
    );
  offsite
    .subcommand("status", "show the settings, the last backup and any problem")
    .printAction(renderStatus, inspect);
  addBucketOptions(
    offsite.listCommand("list the backups that the swarm retains, or all in a bucket"),
  )
    .argument("[url]", "s3://BUCKET/PREFIX; this needs no swarm")
    .flag(
      "--deleted",
      "with a URL: include deleted and overwritten backups that the bucket has kept",
    )
    .formatOption()
    .action(
      async (url: string | undefined, options: BucketOptions & FormatOptions, command: Command) => {
        const backups =
          url === undefined
            ? (await withClient(command, io, inspect)).Backups.map(toListed)
            : await (await import("../../bucket.ts")).listBucket(url, options, io);
        print(backups, renderBackups, options, io);
      },
    );
  const run =
    (resume: boolean) =>
    async (client: FullClient, { detach }: { detach: boolean }) => {
      await client.offsite.run({ resume });
      if (!detach) await followBackup(client, io);
    };
  offsite
    .subcommand("run", "make a backup now")
    .flag("-d, --detach", DETACH_HELP)
    .clientAction(run(false));
  offsite
    .subcommand("resume", "let a restored swarm write to the bucket, and make a backup")
    .flag("-d, --detach", DETACH_HELP)
    .clientAction(run(true));
  offsite
    .removeCommand("stop making backups; those in the bucket stay")
    .clientAction(async (client) => {
      await client.offsite.remove();
      io.out(`${NOT_SET} Those in the bucket stay.\n`);
    });
}

function parseCount(text: string): number {
  if (!/^[1-9]\d*$/.test(text)) throw new InvalidArgumentError("expected a number, such as 14.");
  return Number(text);
}

function inspect({ offsite }: FullClient): Promise<OffsiteJson> {
  return offsite.inspect();
}

async function setBucket(
  client: FullClient,
  url: string,
  options: SetOptions,
  io: CliIo,
): Promise<void> {
  const { readBucketAccess } = await import("../../bucket.ts");
  const { ensureKeyFile } = await import("../../backup.ts");
  const access = await readBucketAccess(url, options, io);
  // Create no key file if the node cannot make backups.
  await inspect(client);
  const key = await ensureKeyFile(options.keyFile, io);
  io.err("testing the bucket\n");
  const { KeyChanged: isKeyChanged } = await client.offsite.set({
    URL: url,
    Endpoint: access.endpoint,
    Region: access.region,
    AccessKeyID: access.accessKeyId,
    SecretAccessKey: access.secretAccessKey,
    Key: key,
    Schedule: options.schedule,
    TimeZone: options.timezone,
    Keep: options.keep,
    Exclude: options.exclude,
    AsIs: options.asIs,
    MaxPauseMs: options.maxPause,
  });
  if (isKeyChanged) io.err("Warning: the key has changed. Keep the old one for the old backups.\n");
  io.out(`Backups are scheduled. To restore one, you need the key in ${options.keyFile}.\n`);
  if (!options.detach) await followBackup(client, io);
}

/** Waits for the requested backup, whose deadline the leader enforces. */
async function followBackup(client: FullClient, io: CliIo): Promise<void> {
  const say = progressLines(io);
  const status = await waitFor({ pollMs: POLL_MS, signal: io.signal }, async () => {
    const current = await client.offsite.inspect();
    if (current.Progress === undefined) return current;
    say(current.Progress);
    return undefined;
  }).catch((cause: unknown) => {
    const reason = io.signal.aborted ? "interrupted" : messageOf(cause).replace(/\.$/, "");
    throw unavailable(`${reason}. ${CONTINUES}`);
  });
  io.out(renderStatus(status));
  if (!status.Configured || status.Problem !== undefined) {
    throw unavailable(
      "no complete backup was made. Fix the cause, and run `swarm-node offsite run`.",
    );
  }
}

function toListed({ Partial: isPartial, ...backup }: CheckedBackupJson): ListedBackup {
  return { ...backup, Status: isPartial ? "partial" : "complete" };
}

function renderBackups(backups: readonly ListedBackup[], options?: TableOptions): string {
  const rows = backups.map(({ Name, Time, Bytes, Status, Hidden }) => [
    Name,
    ago(Time),
    sizeText(Bytes),
    Hidden === undefined ? Status : `${Status} (${Hidden})`,
  ]);
  return renderTable(["NAME", "MADE", "SIZE", "STATUS"], rows, options);
}

function renderStatus(status: OffsiteJson): string {
  if (!status.Configured) return `${NOT_SET} See \`swarm-node offsite set --help\`.\n`;
  const { Settings: settings, Problem: problem, Omissions: omissions = [] } = status;
  const [last] = status.Backups.map(toListed);
  const problems = {
    paused: PAUSED,
    failed: `the last attempt has failed: ${status.Failure ?? "ask an administrator why"}`,
    late: "the backup is late",
    partial: "the last backup is partial",
  };
  const lines = [
    settings && `Bucket:   ${settings.URL} at ${settings.Endpoint}`,
    settings && `Schedule: ${settings.Schedule} (${settings.TimeZone}), keeps ${settings.Keep}`,
    `Last:     ${last ? `${last.Name} (${last.Status}, ${sizeText(last.Bytes)}, ${ago(last.Time)})` : "none"}`,
    ...omissions.map((line) => `Lacks:    ${line}`),
    status.Progress === undefined
      ? status.NextTime && `Next:     ${status.NextTime.replace(/\.\d+/, "")}`
      : `Running:  ${status.Progress}`,
    problem && `Problem:  ${problems[problem]}`,
  ];
  return renderLines(lines.filter((line) => line !== undefined));
}

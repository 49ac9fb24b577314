import { waitFor } from "@waggle/client/internal";
import { type Command, InvalidArgumentError } from "commander";
import { type Client, type OffsiteJson } from "@waggle/client";
import type { BucketOptions } from "../../bucket.ts";
import { messageOf, unavailable } from "../../errors.ts";
import { type CliIo, type FormatOptions, print, progressLines } from "../../io/cli-io.ts";
import { readDuringOutage } from "../../io/outage.ts";
import { collect } from "../../io/output.ts";
import { NOT_SET, renderBackups, renderStatus, rowsOf } from "../../offsite/render.ts";
import type { SetOptions, UpdateOptions } from "../../offsite/settings.ts";
import { type CliCommand, withClient } from "../context.ts";
import { maxPauseOption } from "./volume-export.ts";

const POLL_MS = 500;
const DETACH_HELP = "do not wait for the backup";
const CONTINUES = "The leader continues the backup; see `swarm-node offsite status`.";

interface Detach {
  readonly detach: boolean;
}

/**
 * Adds the options of {@link BucketOptions}.
 * @param mark - Precedes the help of the two options that `readBucketAccess` requires.
 */
export function addBucketOptions(
  command: CliCommand,
  mark = "(required for a bucket) ",
): CliCommand {
  return command
    .option("--endpoint <url>", `${mark}URL of the S3-compatible service that has the bucket`)
    .option("--region <name>", "region of the bucket (default: us-east-1)")
    .option(
      "--credentials-file <path>",
      `${mark}file that sets AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or - for standard input`,
    )
    .option("--credentials-profile <name>", "profile in the credentials file, if it has several")
    .option(
      "--ca-file <path>",
      "root certificate of the endpoint in PEM format, if it is not publicly trusted",
    );
}

/** `offsite set | update | status | ls | run | confirm | resume | rm` */
export function addOffsiteCommands(program: CliCommand, io: CliIo): void {
  const offsite = program.subcommand("offsite", "schedule backups to an S3-compatible bucket");
  const setHelp = "test a bucket, replace all settings, and make a first backup";
  addBucketOptions(offsite.subcommand("set", setHelp), "(required) ")
    .argument("<url>", "s3://BUCKET/PREFIX")
    .requiredOption("--key-file <path>", "encryption key file, created for the first bucket")
    .requiredOption("--keep <count>", "number of complete backups to keep", parseCount)
    .option("--schedule <cron>", "when to make a backup", "0 3 * * *")
    .option("--timezone <name>", "time zone of the schedule", "UTC")
    .option("--exclude <volume>", "exclude this volume", collect)
    .option("--as-is <volume>", "copy this volume live, while its files may change", collect)
    .addOption(maxPauseOption())
    .flag("-d, --detach", DETACH_HELP)
    .clientAction(async (client, url: string, options: SetOptions & Detach) => {
      const { setOffsite } = await import("../../offsite/settings.ts");
      await setOffsite(client.offsite, url, options, io);
      if (!options.detach) return followBackup(client, io);
      for (const note of (await inspect(client)).Warnings ?? []) io.err(`Note: ${note}\n`);
    });
  addBucketOptions(offsite.subcommand("update", "change some settings, and keep the others"), "")
    .argument("[url]", "another s3://BUCKET/PREFIX")
    .option("--new-key-file <path>", "encrypt new backups with this key, created if necessary")
    .option("--keep <count>", "number of complete backups to keep", parseCount)
    .option("--schedule <cron>", "when to make a backup")
    .option("--timezone <name>", "time zone of the schedule")
    .option("--exclude-add <volume>", "exclude this volume", collect)
    .option("--exclude-rm <volume>", "save this volume again", collect)
    .option("--as-is-add <volume>", "copy this volume live, while its files may change", collect)
    .option("--as-is-rm <volume>", "copy this volume at one instant again", collect)
    .addOption(maxPauseOption())
    .flag("-d, --detach", "do not wait for a running or requested backup")
    .clientAction(async (client, url: string | undefined, options: UpdateOptions & Detach) => {
      const { updateOffsite } = await import("../../offsite/settings.ts");
      await updateOffsite(client.offsite, url, options, io);
      const status = await inspect(client);
      if (status.Progress === undefined || options.detach) io.out(renderStatus(status));
      else await followBackup(client, io);
    });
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
            ? rowsOf(await withClient(command, io, inspect))
            : await (await import("../../bucket.ts")).listBucket(url, options, io);
        print(backups, renderBackups, options, io);
      },
    );
  const run =
    (resume: boolean) =>
    async (client: Client, { detach }: Detach) => {
      await client.offsite.run({ resume });
      if (!detach) await followBackup(client, io);
    };
  offsite
    .subcommand("run", "make a backup now")
    .flag("-d, --detach", DETACH_HELP)
    .clientAction(run(false));
  offsite
    .subcommand("confirm", "confirm a shrink of the data, so that an earlier backup may go")
    .argument("<name...>", "backup that `offsite ls` shows as kept")
    .clientAction((client, names: string[]) => confirmBackups(client, names, io));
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

function inspect({ offsite }: Client): Promise<OffsiteJson> {
  return offsite.inspect();
}

async function confirmBackups(client: Client, names: readonly string[], io: CliIo): Promise<void> {
  for (const name of new Set(names)) {
    await client.offsite.confirm(name);
    const reasons = rowsOf(await inspect(client)).find(({ Name }) => Name === name)?.KeptFor;
    io.out(
      reasons === undefined
        ? `${name}: now only --keep decides. The next backup may delete it.\n`
        : `${name}: confirmed, and still kept: ${reasons.join("; ")}.\n`,
    );
  }
}

/** Waits for the requested backup, whose deadline the leader enforces. */
async function followBackup(client: Client, io: CliIo): Promise<void> {
  const say = progressLines(io);
  const status = await waitFor({ pollMs: POLL_MS, signal: io.signal }, async () => {
    const current = await readDuringOutage(io, () => client.offsite.inspect());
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

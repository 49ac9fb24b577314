// Reads off-site backups straight from their bucket, which needs no swarm.
import { InvalidArgumentError } from "commander";
import {
  Bucket,
  chooseBackup,
  listBackups,
  type ListedBackup,
  systemClock,
} from "@waggle/node/internal/backups";
import type { CliIo } from "./io/cli-io.ts";
import { ago, sizeText } from "./io/output.ts";
import { readSecret } from "./io/secret-files.ts";

const PROGRESS_MS = 5_000;

/** The options that say how to reach a bucket. */
export interface BucketOptions {
  readonly endpoint?: string | undefined;
  readonly region?: string | undefined;
  readonly credentialsFile?: string | undefined;
}

/**
 * Reads the credentials from the named file only. Those of the environment may have far more
 * rights than the user wants to give to a swarm.
 * @throws InvalidArgumentError
 */
export async function readBucketAccess(
  url: string,
  { endpoint, region = "us-east-1", credentialsFile }: BucketOptions,
  io: Pick<CliIo, "signal" | "env">,
) {
  if (endpoint === undefined || credentialsFile === undefined) {
    throw new InvalidArgumentError(
      "a bucket needs --endpoint and --credentials-file. Nothing changed.",
    );
  }
  const text = await readSecret(credentialsFile, io);
  const valueOf = (name: string): string => {
    const line = new RegExp(`^(?:export )?${name} *= *(["']?)(\\S+)\\1 *$`, "gim");
    const [value, ...others] = Array.from(text.matchAll(line), (match) => match[2]);
    if (value !== undefined && others.length === 0) return value;
    throw new InvalidArgumentError(
      `the credentials file must have exactly one line ${name}=VALUE. Nothing changed.`,
    );
  };
  return {
    url,
    endpoint,
    region,
    accessKeyId: valueOf("AWS_ACCESS_KEY_ID"),
    secretAccessKey: valueOf("AWS_SECRET_ACCESS_KEY"),
  };
}

/** `swarm-node offsite ls URL` */
export async function listBucket(
  url: string,
  options: BucketOptions,
  io: CliIo,
): Promise<ListedBackup[]> {
  return listBackups(await openBucket(url, options, io));
}

/** Opens the backup at this URL, or the last one in this folder. */
export async function downloadBackup(
  url: string,
  options: BucketOptions,
  io: CliIo,
): Promise<AsyncIterable<Uint8Array>> {
  const [, folder = url.replace(/\/$/, ""), name] =
    /^(s3:\/\/.+)\/([^/]+\.backup)$/.exec(url) ?? [];
  const bucket = await openBucket(folder, options, io);
  const { Name, Time, Bytes, Status } = chooseBackup(await listBackups(bucket), folder, name);
  io.err(`Reading ${folder}/${Name} (${Status}, ${sizeText(Bytes)}, made ${ago(Time)}).\n`);
  async function* download(): AsyncGenerator<Uint8Array> {
    let [bytes, shownAtMs] = [0, performance.now()];
    for await (const chunk of bucket.read(Name)) {
      bytes += chunk.length;
      if (performance.now() - shownAtMs >= PROGRESS_MS) {
        shownAtMs = performance.now();
        io.err(`downloaded ${sizeText(bytes)} of ${sizeText(Bytes)}\n`);
      }
      yield chunk;
    }
  }
  return download();
}

async function openBucket(url: string, options: BucketOptions, io: CliIo): Promise<Bucket> {
  const access = await readBucketAccess(url, options, io);
  return new Bucket({ access, clock: systemClock, signal: io.signal });
}

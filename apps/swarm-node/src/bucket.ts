// Reads off-site backups straight from their bucket, which needs no swarm.
import { InvalidArgumentError } from "commander";
import {
  Bucket,
  describeBackups,
  describeHidden,
  findBackup,
  listBackups,
  type ListedBackup,
  listOriginals,
  systemClock,
  type WantedBackup,
} from "@waggle/node/internal/backups";
import { parseCaFile, parseCredentials } from "./bucket-files.ts";
import { type CliIo, explainInterrupt, progressLines } from "./io/cli-io.ts";
import { ago, sizeText } from "./io/output.ts";
import { readText } from "./io/read-file.ts";
import { readSecret } from "./io/secret-files.ts";

const PROGRESS_MS = 5_000;

/** The options that say how to reach a bucket. */
export interface BucketOptions {
  readonly endpoint?: string | undefined;
  readonly region?: string | undefined;
  readonly credentialsFile?: string | undefined;
  readonly credentialsProfile?: string | undefined;
  readonly caFile?: string | undefined;
}

/**
 * Reads the credentials from the named file only. Those of the environment may have far more
 * rights than the user wants to give to a swarm.
 * @throws InvalidArgumentError
 */
export async function readBucketAccess(
  url: string,
  { endpoint, region = "us-east-1", credentialsFile, credentialsProfile, caFile }: BucketOptions,
  io: Pick<CliIo, "signal" | "env" | "err">,
) {
  if (endpoint === undefined || credentialsFile === undefined) {
    throw new InvalidArgumentError(
      "a bucket needs --endpoint and --credentials-file. Nothing changed.",
    );
  }
  return {
    url,
    endpoint,
    region,
    ...(await readCredentials(credentialsFile, credentialsProfile, io)),
    caCertificate: caFile === undefined ? undefined : await readCaFile(caFile, io),
  };
}

export async function readCredentials(
  path: string,
  profile: string | undefined,
  io: Pick<CliIo, "signal" | "env" | "err">,
) {
  return parseCredentials(await readSecret(path, io), profile);
}

export async function readCaFile(path: string, io: Pick<CliIo, "signal">): Promise<string> {
  return parseCaFile(await readText(path, io));
}

/** `swarm-node offsite ls URL` */
export async function listBucket(
  url: string,
  options: BucketOptions & { readonly deleted?: boolean | undefined },
  io: CliIo,
): Promise<ListedBackup[]> {
  const bucket = await openBucket(url, { ...options, doubtsEndpoint: true }, io);
  if (options.deleted === true) return describeBackups(bucket, await listOriginals(bucket));
  const backups = await listBackups(bucket);
  if (backups.every(({ Status }) => Status === "unchecked")) {
    const hint = await describeHidden(bucket, url);
    if (hint !== "") io.err(`${hint}\n`);
  }
  return describeBackups(bucket, backups);
}

/** Opens the backup at this URL, or the last one in this folder. */
export async function downloadBackup(
  url: string,
  { key, volume, ...options }: BucketOptions & Pick<WantedBackup, "key" | "volume">,
  io: CliIo,
): Promise<AsyncIterable<Uint8Array>> {
  const [, folder = url.replace(/\/$/, ""), name, current] =
    /^(s3:\/\/.+)\/([^/]+\.backup)(@current)?$/.exec(url) ?? [];
  const bucket = await openBucket(folder, options, io);
  const { Name, Time, Bytes, Status, VersionID } = await findBackup(bucket, {
    url: folder,
    name,
    isCurrent: current !== undefined,
    volume,
    key,
    say: progressLines(io),
  }).catch(explainInterrupt(io, "interrupted. Nothing changed."));
  io.err(`Reading ${folder}/${Name} (${Status}, ${sizeText(Bytes)}, made ${ago(Time)}).\n`);
  async function* download(): AsyncGenerator<Uint8Array> {
    let [bytes, shownAtMs] = [0, performance.now()];
    for await (const chunk of bucket.read(Name, { versionId: VersionID, bytes: Bytes })) {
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

async function openBucket(
  url: string,
  { doubtsEndpoint, ...options }: BucketOptions & { readonly doubtsEndpoint?: boolean },
  io: CliIo,
): Promise<Bucket> {
  const access = await readBucketAccess(url, options, io);
  const onRetry = progressLines(io);
  return new Bucket({ access, clock: systemClock, signal: io.signal, onRetry, doubtsEndpoint });
}

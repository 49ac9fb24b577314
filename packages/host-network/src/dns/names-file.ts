import { readFile, rename, writeFile } from "node:fs/promises";
import { type ServiceDirectory, isStandby } from "../core/directory.ts";
import type { Steps } from "../core/steps.ts";
import { runInSlices } from "../driver/run-in-slices.ts";
import type { NetworkState } from "../types.ts";

/**
 * The file format version. The fallback DNS server may be newer than the process that wrote the
 * file.
 */
const VERSION = 1;

/** How the DNS server was set up. */
export interface NameSettings {
  readonly port: number;
  readonly resolvers?: readonly string[] | undefined;
}

/** Replaces the file atomically. It is of no use after a power failure, so it is not synced. */
export async function writeNames(
  file: string,
  directory: ServiceDirectory,
  settings: NameSettings,
): Promise<void> {
  const text = await runInSlices(encode(directory, settings));
  await writeFile(`${file}.new`, text, { mode: 0o600 });
  await rename(`${file}.new`, file);
}

export async function readNames(file: string): Promise<NameSettings & NetworkState> {
  const content = JSON.parse(await readFile(file, "utf8")) as { readonly version?: unknown };
  if (content.version !== VERSION) throw new Error(`${file} has an unknown format`);
  return content as NameSettings & NetworkState;
}

function* encode(directory: ServiceDirectory, settings: NameSettings): Steps<string> {
  const { model, isReady } = directory;
  const networks = [...model.networks.values()];
  const [members, services] = [[...model.members.values()], [...model.services.values()]];
  const head = JSON.stringify({ version: VERSION, ...settings, networks }).slice(0, -1);
  const ofMembers = yield* encodeList(members, (each) => ({
    ...each,
    ready: isReady(each),
    ...(each.standby === true && { standby: isStandby(directory, each) }),
  }));
  const ofServices = yield* encodeList(services, (each) => each);
  return `${head},"members":${ofMembers},"services":${ofServices}}`;
}

function* encodeList<T>(items: readonly T[], toStored: (item: T) => T): Steps<string> {
  const texts: string[] = [];
  for (const item of items) {
    texts.push(JSON.stringify(toStored(item)));
    yield;
  }
  return `[${texts.join(",")}]`;
}

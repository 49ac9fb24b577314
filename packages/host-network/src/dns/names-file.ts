import { open, readFile, rename, writeFile } from "node:fs/promises";
import { type ServiceDirectory, isStandby } from "../core/directory.ts";
import type { AffectedIds } from "../core/model.ts";
import type { Steps } from "../core/steps.ts";
import { runInSlices } from "../driver/run-in-slices.ts";
import type { Changes, Member, NetworkChange, NetworkState } from "../types.ts";

/**
 * The file format version. The fallback DNS server may be newer than the process that wrote the
 * file.
 */
const VERSION = 1;

/**
 * The file is a JSON object. Its last field lists the changes since it was written, one on each
 * line. This text follows them, and the next change overwrites it.
 */
const END = "\n]}";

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

/** Adds the present state of these items to a file of `writeNames`. */
export async function appendNames(
  file: string,
  directory: ServiceDirectory,
  ids: AffectedIds,
): Promise<void> {
  const { networks, members, services } = directory.model;
  const change: NetworkChange = {
    networks: changesOf(ids.networks, networks, (each) => each),
    members: changesOf(ids.members, members, (each) => storedMember(directory, each)),
    services: changesOf(ids.services, services, (each) => each),
  };
  const text = Buffer.from(`\n,${JSON.stringify(change)}${END}`);
  await using handle = await open(file, "r+");
  const { size } = await handle.stat();
  const { bytesWritten } = await handle.write(text, 0, text.length, size - END.length);
  if (bytesWritten < text.length) throw new Error(`${file} could be written only in part`);
}

export async function readNames(file: string): Promise<NameSettings & NetworkState> {
  const text = await readFile(file, "utf8");
  // The last line is the end, or a change that did not fit on the disk. A file from before
  // 0.24.0 has one line.
  const lastLineAt = text.lastIndexOf("\n");
  const content = JSON.parse(lastLineAt < 0 ? text : text.slice(0, lastLineAt) + END) as Content;
  if (content.version !== VERSION) throw new Error(`${file} has an unknown format`);
  const { port, resolvers, networks, members, services, changes = [] } = content;
  return {
    port,
    resolvers,
    networks: replay(
      networks,
      changes.map((each) => each.networks),
    ),
    members: replay(
      members,
      changes.map((each) => each.members),
    ),
    services: replay(
      services,
      changes.map((each) => each.services),
    ),
  };
}

interface Content extends NameSettings, NetworkState {
  readonly version?: unknown;
  readonly changes?: readonly NetworkChange[];
}

function changesOf<T>(
  ids: ReadonlySet<string>,
  items: ReadonlyMap<string, T>,
  toStored: (item: T) => T,
): Changes<T> {
  const put: T[] = [];
  const remove: string[] = [];
  for (const id of ids) {
    const item = items.get(id);
    if (item === undefined) remove.push(id);
    else put.push(toStored(item));
  }
  return { put, remove };
}

function replay<T extends { readonly id: string }>(
  first: readonly T[],
  changes: readonly (Changes<T> | undefined)[],
): T[] {
  const items = new Map(first.map((item) => [item.id, item]));
  for (const change of changes) {
    for (const id of change?.remove ?? []) items.delete(id);
    for (const item of change?.put ?? []) items.set(item.id, item);
  }
  return [...items.values()];
}

/** The fallback DNS server does not know which hosts are lost. */
function storedMember(directory: ServiceDirectory, member: Member): Member {
  return {
    ...member,
    ready: directory.isReady(member),
    ...(member.standby === true && { standby: isStandby(directory, member) }),
  };
}

function* encode(directory: ServiceDirectory, settings: NameSettings): Steps<string> {
  const { model } = directory;
  const networks = [...model.networks.values()];
  const [members, services] = [[...model.members.values()], [...model.services.values()]];
  const head = JSON.stringify({ version: VERSION, ...settings, networks }).slice(0, -1);
  const ofMembers = yield* encodeList(members, (each) => storedMember(directory, each));
  const ofServices = yield* encodeList(services, (each) => each);
  // After an empty first change, each further one can start with a comma.
  return `${head},"members":${ofMembers},"services":${ofServices},"changes":[{}${END}`;
}

function* encodeList<T>(items: readonly T[], toStored: (item: T) => T): Steps<string> {
  const texts: string[] = [];
  for (const item of items) {
    texts.push(JSON.stringify(toStored(item)));
    yield;
  }
  return `[${texts.join(",")}]`;
}

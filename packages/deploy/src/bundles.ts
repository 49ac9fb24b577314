import { createHash } from "node:crypto";
import { realpath } from "node:fs/promises";
import { basename, dirname, join, relative, resolve } from "node:path";
import type { Source } from "@waggle/compose/stack";
import { measureBlob } from "@waggle/client/internal";
import {
  archiveEntryOf,
  streamArchive,
  type FolderEntry,
  listFolder,
} from "./artifacts/archive.ts";
import { readIgnoreFile } from "./artifacts/dockerignore.ts";
import { fingerprintOf, type ListedEntry } from "./artifacts/fingerprint.ts";
import type { BlobReference } from "./artifacts/names.ts";
import { noticeForPaths } from "./artifacts/notices.ts";
import type { ShipContext } from "./artifacts/ship-context.ts";
import { ArtifactUpload, type Descriptor, LAYER_TYPE } from "./artifacts/upload.ts";
import { divideIntoLayers } from "./artifacts/bundle-layers.ts";
import { BUNDLE_BYTES_MAX, BUNDLE_FILES_MAX } from "./limits.ts";

const BUNDLE_MEDIA_TYPE = "application/vnd.waggle.bundle.v1+json";

/** A part of a bundle. */
interface BundleLayer {
  readonly entries: readonly ListedEntry[];
  /** Changes whenever one of the files does. Undefined if that is not certain. */
  readonly fingerprint: string | undefined;
}

/** Stores a folder as a bundle, and returns its digest. */
export async function shipFolder(shipment: ShipContext, source: FolderSource): Promise<string> {
  const listedAtMs = Date.now();
  const { entries, notices } = await listBundle(source, shipment.leaveOut ?? []);
  notifyOnce(shipment, source, notices);
  const layers: (BundleLayer & Descriptor)[] = [];
  for (const part of divideIntoLayers(entries)) {
    const layer = { entries: part, fingerprint: fingerprintOf(part, listedAtMs) };
    layers.push({ ...layer, ...(await hashLayer(shipment, layer)), mediaType: LAYER_TYPE });
  }
  const digests = layers.map(({ digest }) => digest);
  const { name } = source;
  const running = shipment.running?.get(name)?.bundles ?? [];
  const upload = new ArtifactUpload(shipment, { kind: "bundle", name, layers: digests, running });
  await shipment.locks.hold(digests, async (release) => {
    const missing = await upload.missing(digests);
    for (const { digest, size, entries } of layers) {
      if (missing.has(digest)) await upload.sendLayer({ digest, size }, streamArchive(entries));
      release(digest);
    }
  });
  const config = { mediaType: BUNDLE_MEDIA_TYPE, content: Buffer.from("{}") };
  return (await upload.finish(config, layers)).digest;
}

/** Reports how a bundle differs from its folder. A deployed service gets each notice only once. */
function notifyOnce(
  shipment: ShipContext,
  { name }: FolderSource,
  notices: readonly string[],
): void {
  const { cache, running, dryRun } = shipment;
  for (const notice of notices) {
    const digest = `sha256:${createHash("sha256").update(notice).digest("hex")}`;
    const key = `notice ${name} ${digest}`;
    if (running?.has(name) !== true || cache.get(key) === undefined) shipment.notify(name, notice);
    if (!dryRun) cache.set(key, { digest, size: 0 });
  }
}

/**
 * Returns the layer's digest and size. Reads the files only if one of them has changed since an
 * earlier run.
 */
async function hashLayer(
  { cache, locks, signal }: ShipContext,
  { entries, fingerprint }: BundleLayer,
): Promise<BlobReference> {
  if (fingerprint === undefined) return measureBlob(streamArchive(entries), signal);
  const key = `folder ${fingerprint}`;
  return locks.hold([key], async () => {
    const blob = cache.get(key) ?? (await measureBlob(streamArchive(entries), signal));
    cache.set(key, blob);
    return blob;
  });
}

/**
 * Whether a name is excluded from bundles. Nodes and managers do not encrypt bundles, and these
 * often hold passwords.
 */
export function isNeverPacked(name: string): boolean {
  return /^\.(?:git|env(?:\..*)?)$/.test(name);
}

/** A folder that becomes a bundle. */
type FolderSource = Extract<Source, { kind: "folder" }>;

/**
 * Lists a bundle's entries. For a mounted folder, `notices` describe how the bundle differs from
 * the folder.
 */
async function listBundle(
  { path: folder, mounted }: FolderSource,
  leaveOut: readonly string[],
): Promise<{ readonly entries: ListedEntry[]; readonly notices: string[] }> {
  const volumes = mounted?.volumes ?? [];
  if (mounted?.isMissing === true) return { entries: volumes.map(mountPointOf), notices: [] };
  const root = await realpath(folder);
  const hidden = new Set(
    await Promise.all(leaveOut.map((path) => realpath(path).catch(() => path))),
  );
  const secret: string[] = [];
  const rules = mounted ? [] : await readIgnoreFile(join(root, ".dockerignore"));
  const special: string[] = [];
  const isLeftOut = (path: string): boolean => {
    const isSecret = hidden.has(path) || isNeverPacked(basename(path));
    if (isSecret) secret.push(relative(root, path));
    return isSecret || volumes.includes(relative(root, path));
  };
  const listed = await listFolder(root, rules, isLeftOut, (name) => special.push(name));
  assertWithinLimits(folder, listed, mounted !== undefined);
  const entries: ListedEntry[] = [];
  const outside: string[] = [];
  for (const local of listed) {
    const entry = toPortableEntry(root, local, mounted?.keepsOwners === true);
    if (entry !== undefined) entries.push(entry);
    else if (mounted !== undefined) outside.push(local.name);
    else {
      throw new Error(
        `the link ${local.path} leads out of the folder. Replace it by a copy, or name it in ${join(root, ".dockerignore")}`,
      );
    }
  }
  entries.push(...volumes.map(mountPointOf));
  if (mounted === undefined) return { entries, notices: [] };
  const closed = listed.filter(isPrivate).map(({ name }) => name);
  const fate = mounted.keepsOwners
    ? "keep their owner and mode, so a task with another user cannot read them"
    : "can be read by all users of a task";
  const notices = [
    ...noticeForPaths(secret, `${folder} is sent without these, because they can hold passwords`),
    ...noticeForPaths(outside, `${folder} is sent without the links that lead out of it`),
    ...noticeForPaths(special, `${folder} is sent without its sockets, pipes and devices`),
    ...noticeForPaths(closed, `the private files of ${folder} ${fate}`),
  ];
  return { entries, notices };
}

function mountPointOf(name: string): ListedEntry {
  return { header: { name, type: "directory", mode: 0o755, mtime: new Date(0) } };
}

function assertWithinLimits(
  folder: string,
  entries: readonly FolderEntry[],
  isMounted: boolean,
): void {
  // Each entry takes about 1 KB of the archive besides its content.
  const bytes = entries.reduce((sum, { stats }) => sum + stats.size + 1024, 0);
  if (entries.length <= BUNDLE_FILES_MAX && bytes <= BUNDLE_BYTES_MAX) return;
  const advice = isMounted
    ? "Mount only the folders that the service needs. For a replicated service with a container image, you can also make it a volume with `x-folders`"
    : "Name in its .dockerignore what the nodes do not need";
  throw new Error(
    `${folder} has more than ${BUNDLE_FILES_MAX} files or ${BUNDLE_BYTES_MAX / 1024 ** 3} GiB. ${advice}`,
  );
}

function isPrivate({ stats }: FolderEntry): boolean {
  return !stats.isSymbolicLink() && (stats.mode & 0o004) === 0;
}

/**
 * Keeps only what is the same on every machine: name, content, and whether a file is a program. A
 * private file may keep its owner and mode too. `undefined` for a link that leads out of the
 * folder.
 */
function toPortableEntry(
  root: string,
  local: FolderEntry,
  keepsOwners: boolean,
): ListedEntry | undefined {
  const { header, ...content } = archiveEntryOf(local);
  const { uid, gid, mode } = local.stats;
  const access =
    keepsOwners && isPrivate(local)
      ? { uid, gid, mode: mode & 0o777 }
      : { mode: header.type === "file" && (mode & 0o100) === 0 ? 0o644 : 0o755 };
  const entry = { ...content, local, header: { ...header, ...access, mtime: new Date(0) } };
  if (header.linkname === undefined) return entry;
  const target = resolve(dirname(local.path), header.linkname);
  if (relative(root, target).split("/")[0] === "..") return undefined;
  const linkname = relative(dirname(local.path), target) || ".";
  return { ...entry, header: { ...entry.header, linkname } };
}

import { spawn } from "node:child_process";
import { pipeline } from "node:stream/promises";
import { TaskAccessError } from "@waggle/swarm-state";
import { type TarEntry, validateArchiveStream } from "@waggle/swarm-state/internal";
import { VOLUME_TAR_OUTPUT_MAX } from "../limits.ts";

/** The extended attributes that belong to one machine, and are never copied. */
export const MACHINE_ATTRIBUTES: readonly string[] = [
  "security.selinux",
  "security.ima",
  "security.evm",
];

/**
 * The tar options that preserve metadata. ACLs are stored as extended attributes, because `--acls`
 * writes users by name.
 */
const KEEP = [
  "--numeric-owner",
  "--xattrs",
  "--xattrs-include=*",
  ...MACHINE_ATTRIBUTES.map((name) => `--xattrs-exclude=${name}`),
];
const PACK = [
  "--create",
  "--format=posix",
  "--pax-option=delete=atime,delete=ctime",
  "--sparse",
  "--sparse-version=1.0",
  "--sort=name",
];
const UNPACK = [
  "--extract",
  "--same-owner",
  "--same-permissions",
  // Otherwise files inherit the default ACL of their folder.
  "--delay-directory-restore",
  "--warning=no-timestamp",
  "--warning=no-unknown-keyword",
];

/** Whether `tar` is GNU tar 1.28 or later. False if it is not installed. */
export async function hasGnuTar(): Promise<boolean> {
  const { child, ended } = startTar([...PACK, ...KEEP, "--version"]);
  let version = "";
  child.stdout.on("data", (data: Buffer) => (version += data.toString()));
  return (await ended).code === 0 && version.includes("GNU tar");
}

/** The folder as an archive. `members` are further arguments of tar. @throws TaskAccessError */
export async function* packFolder(
  folder: string,
  signal: AbortSignal | undefined,
  members: readonly string[] = ["."],
): AsyncGenerator<Uint8Array> {
  const { child, ended } = startTar([...PACK, ...KEEP, "-f-", "-C", folder, ...members], signal);
  try {
    yield* child.stdout as AsyncIterable<Buffer>;
    const { code, output } = await ended;
    // Exit code 1 means that a file changed while it was read. Tasks may run during an export, and
    // a move compares the files.
    if (code !== 0 && code !== 1) throw failure(output, signal);
  } finally {
    child.kill("SIGKILL");
  }
}

/**
 * Unpacks an untrusted archive, and resolves to warnings. The folder must have no symbolic link:
 * GNU tar creates links that lead outside only at the end, but it would follow one that exists
 * already.
 * @throws TaskAccessError
 */
export async function unpackFolder(
  folder: string,
  archive: AsyncIterable<Uint8Array>,
  signal?: AbortSignal,
): Promise<string[]> {
  const { child, ended } = startTar([...UNPACK, ...KEEP, "-f-", "-C", folder], signal);
  child.stdout.resume();
  const warnings = new Set<string>();
  const entry = ({ records }: TarEntry): void => {
    const isLost = (kind: string): boolean =>
      /(user|group):[^:]/.test(records.get(`SCHILY.acl.${kind}`) ?? "") &&
      !records.has(`SCHILY.xattr.system.posix_acl_${kind}`);
    if (isLost("access") || isLost("default")) {
      warnings.add("ACLs are not kept, because the archive was not made with `tar --xattrs`");
    }
  };
  let refusal: Error | undefined;
  pipeline(validateArchiveStream(archive, { entry }), child.stdin).catch((error: unknown) => {
    // Other errors come from the pipe, when tar has ended.
    if (error instanceof TaskAccessError) refusal = error;
  });
  const { code, output } = await ended;
  if (refusal !== undefined) throw refusal;
  if (code !== 0) throw failure(output, signal);
  return [...warnings, ...(output === "" ? [] : [output])];
}

function startTar(options: readonly string[], signal?: AbortSignal) {
  // Without `TAR_OPTIONS`, and with messages in English.
  const env = { PATH: process.env["PATH"], LC_ALL: "C" };
  const child = spawn("tar", options, { env, signal, killSignal: "SIGKILL" });
  let output = "";
  child.on("error", (error) => (output ||= error.message));
  child.stderr.on("data", (data: Buffer) => {
    // Otherwise tar would continue to the end of the archive.
    if (data.includes("No space left")) child.kill("SIGKILL");
    output = (output + data.toString()).slice(-VOLUME_TAR_OUTPUT_MAX);
  });
  const ended = new Promise<{ code: number | null; output: string }>((resolve) => {
    child.on("close", (code) => {
      resolve({ code, output: output.trim().replaceAll("\n", "; ") });
    });
  });
  return { child, ended };
}

function failure(output: string, signal?: AbortSignal): TaskAccessError {
  if (signal?.aborted === true) {
    return new TaskAccessError("unavailable", "the copy was interrupted");
  }
  if (/No space left|Wrote only/.test(output)) {
    return new TaskAccessError("failed", "its disk is full", { reason: "disk-full" });
  }
  return new TaskAccessError("failed", output || "tar was killed");
}

import { spawn } from "node:child_process";
import { dirname } from "node:path";
import type { FolderVolume } from "@waggle/compose/stack";
import type { Deployment } from "../deployment.ts";
import { runProgram } from "../images/docker-cli.ts";

const GNU_OPTIONS = ["--format=posix", "--acls", "--xattrs", "--xattrs-exclude=security.selinux"];

/** The attributes of macOS mean nothing on a node. */
const BSD_OPTIONS = ["--format=pax", "--no-xattrs"];

const ERROR_CHARS_MAX = 1_000;

/**
 * Packs a folder with this machine's tar. Throws after the last part if the archive is not
 * complete, or a file changed meanwhile.
 */
export async function* packWithTar(
  { path, file }: FolderVolume,
  { env, signal }: Deployment,
): AsyncGenerator<Uint8Array> {
  // A user's TAR_OPTIONS could leave out files.
  const tarEnv = { PATH: env["PATH"], COPYFILE_DISABLE: "1" };
  const options = optionsFor((await runProgram(["tar", "--version"], tarEnv)) ?? "");
  // The mounted file may be a link.
  const content = file === undefined ? ["-C", path, "."] : ["-h", "-C", dirname(path), `./${file}`];
  const child = spawn("tar", ["-c", "-f", "-", "--numeric-owner", ...options, ...content], {
    env: tarEnv,
    signal,
    stdio: ["ignore", "pipe", "pipe"],
  });
  let errors = "";
  child.stderr.on("data", (data: Buffer) => {
    errors = (errors + data.toString()).slice(0, ERROR_CHARS_MAX);
  });
  const problem = new Promise<string | undefined>((resolve) => {
    child.on("error", (error) => resolve(`the program tar did not run (${error.message})`));
    child.on("close", (code) => resolve(code === 0 ? undefined : errors.trim() || "tar failed"));
  });
  try {
    yield* child.stdout as AsyncIterable<Buffer>;
    const text = await problem;
    if (text !== undefined) throw new Error(text);
  } finally {
    child.kill();
  }
}

/** @param version - The output of `tar --version`. */
function optionsFor(version: string): readonly string[] {
  if (version.includes("GNU")) return GNU_OPTIONS;
  return version.includes("bsdtar") ? BSD_OPTIONS : [];
}

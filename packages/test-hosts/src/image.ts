import { createHash } from "node:crypto";
import { createReadStream } from "node:fs";
import { mkdir, mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { pipeline } from "node:stream/promises";
import { runCommand } from "./command.ts";
import { findProgram } from "./find-program.ts";
import type { Host } from "./host.ts";
import { writeRootFileSystem } from "./root-file-system.ts";

/** Time for an Engine to load a test image, which may contain Node. Then the loading fails. */
const LOAD_TIMEOUT_MS = 120_000;

/** Part of an image's configuration, with the names of the Engine API. */
export interface ImageConfig {
  readonly Cmd?: readonly string[];
  readonly Entrypoint?: readonly string[];
  readonly Env?: readonly string[];
  readonly ExposedPorts?: Readonly<Record<string, object>>;
  readonly Healthcheck?: {
    readonly Test: readonly string[];
    /** `Interval`, `Timeout` and `StartPeriod` are in nanoseconds. */
    readonly Interval?: number;
    readonly Timeout?: number;
    readonly StartPeriod?: number;
    readonly Retries?: number;
  };
  readonly Labels?: Readonly<Record<string, string>>;
  readonly StopSignal?: string;
  readonly User?: string;
  readonly Volumes?: Readonly<Record<string, object>>;
  readonly WorkingDir?: string;
}

export interface TestImageOptions {
  /** Name and tag. Default: `waggle-test:1`. */
  readonly reference?: string;
  /** Another configuration makes another image id. Default: the command `sh`. */
  readonly config?: ImageConfig;
  /**
   * Programs of this machine, by name or path, that the image has too: in its `/bin`, with the
   * libraries that they load. Default: none besides busybox.
   */
  readonly programs?: readonly string[];
  /**
   * Files and folders of this machine that the image has at the same path. Programs come with their
   * libraries.
   */
  readonly copies?: readonly string[];
  /** Folders of the image that all its users may write to, besides `/tmp`. */
  readonly folders?: readonly string[];
}

/**
 * Loads an image of busybox onto hosts with Engines and resolves to its id, which is the same in
 * all runs, and on all hosts with the same kind of image store. It has every program of busybox
 * (`sh`, `httpd`, `wget`, `nc`, …), the users `root`, `app` (1000) and `nobody`, and the empty
 * folder `/www`. Nothing is pulled: busybox is the machine's (Debian: busybox-static).
 */
export async function loadTestImage(
  hosts: Host | readonly Host[],
  options: TestImageOptions = {},
): Promise<string> {
  const folder = await mkdtemp(join(tmpdir(), "waggle-image-"));
  try {
    const { archive, id, reference } = await buildImage(folder, options);
    const targets: readonly Host[] = "name" in hosts ? [hosts] : hosts;
    const load = ["load", "--quiet", "--input", archive];
    await Promise.all(targets.map((host) => host.docker(load, { timeoutMs: LOAD_TIMEOUT_MS })));
    // The image store of containerd gives it another id.
    const seen = await targets[0]?.docker(["image", "inspect", "--format={{.Id}}", reference]);
    return seen?.trim() ?? id;
  } finally {
    await rm(folder, { recursive: true, force: true });
  }
}

/**
 * An archive as `docker save` writes it. All times and owners are fixed, so that equal content has
 * an equal id.
 */
async function buildImage(
  folder: string,
  options: TestImageOptions,
): Promise<{ archive: string; id: string; reference: string }> {
  const { reference = "waggle-test:1", config = { Cmd: ["sh"] } } = options;
  const programs = (options.programs ?? []).map(pathOf);
  const { copies = [], folders = [] } = options;
  const [root, image, archive] = [join(folder, "r"), join(folder, "i"), join(folder, "image.tar")];
  await Promise.all([writeRootFileSystem(root, { programs, copies, folders }), mkdir(image)]);
  const layer = join(image, "layer.tar");
  await pack(root, layer);
  const description = JSON.stringify({
    architecture: process.arch === "x64" ? "amd64" : process.arch,
    os: "linux",
    created: "2024-01-01T00:00:00Z",
    config,
    rootfs: { type: "layers", diff_ids: [`sha256:${await hashFile(layer)}`] },
  });
  const id = createHash("sha256").update(description).digest("hex");
  const manifest = [{ Config: `${id}.json`, RepoTags: [reference], Layers: ["layer.tar"] }];
  await writeFile(join(image, `${id}.json`), description);
  await writeFile(join(image, "manifest.json"), JSON.stringify(manifest));
  await pack(image, archive);
  return { archive, id: `sha256:${id}`, reference };
}

function pathOf(program: string): string {
  const path = program.includes("/") ? program : findProgram(program);
  if (path === undefined) throw new Error(`no image was made: this machine has no ${program}`);
  return path;
}

async function pack(folder: string, archive: string): Promise<void> {
  const fixed = ["--sort=name", "--mtime=@0", "--owner=0", "--group=0", "--numeric-owner"];
  await runCommand(["tar", ...fixed, "-C", folder, "-cf", archive, "."]);
}

async function hashFile(path: string): Promise<string> {
  const hash = createHash("sha256");
  await pipeline(createReadStream(path), hash);
  return hash.digest("hex");
}

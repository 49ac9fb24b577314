import { readFile } from "node:fs/promises";
import { dirname, join, relative } from "node:path";
import { listAt, textAt } from "../base/json.ts";
import { type AgentClock, monotonicMs } from "../clock.ts";
import type { EngineClient } from "../docker/engine/client.ts";
import { DISK_SPACE_TIMEOUT_MS } from "../limits.ts";
import { isWithin, type Mount } from "../system/mount-table.ts";
import type { WatchedPath } from "./find-disks.ts";

/** After this time, the node asks its Docker Engine again where it keeps its data. */
const ENGINE_FOLDERS_AGE_MS = 300_000;

const SYSTEM_CONTAINERD = /^(?:\/var)?\/run\/containerd\/containerd\.sock$/;
const UPPER_LAYER = /^upperdir=(\/.*)\/io\.containerd\.snapshotter\./;

/**
 * Where a Docker Engine keeps its data. It remembers that while the Engine is unreachable, as with
 * a full disk.
 */
export class EngineFolders {
  root: string | undefined;
  /** With the image store of containerd, this is usually outside of `root`. */
  images: string | undefined;
  readonly #clock: AgentClock;
  #askedAtMs = -Infinity;
  #seenImages: string | undefined;

  constructor(clock: AgentClock) {
    this.#clock = clock;
  }

  /** Updates the Engine's folders if the cached ones are old. Never rejects. */
  async refresh(engine: EngineClient, mounts: readonly Mount[]): Promise<void> {
    if (monotonicMs(this.#clock) - this.#askedAtMs >= ENGINE_FOLDERS_AGE_MS) {
      await this.#queryEngine(engine);
    }
    if (this.root === undefined) return;
    this.#seenImages = storeOfContainers(this.root, mounts) ?? this.#seenImages;
    this.images = this.#seenImages ?? this.images;
  }

  /**
   * The folders that may each have a disk of their own. The Engine mounts volumes of other drivers
   * below its root.
   */
  all(mounts: readonly Mount[], writtenVolumes: ReadonlySet<string>): WatchedPath[] {
    const { root, images } = this;
    if (root === undefined || images === undefined) return [];
    const [volumes, plugins] = [join(root, "volumes"), join(root, "plugins")];
    const below = mounts
      .map(({ directory }) => directory)
      .filter(
        (path) => dirname(path) === root || isWithin(path, volumes) || isWithin(path, plugins),
      );
    const isWritten = (path: string): WatchedPath["isWritten"] =>
      isWithin(path, volumes)
        ? writtenVolumes.has(relative(volumes, path).split("/")[0] ?? "")
        : "maybe";
    return [
      ...[root, images, volumes].map((path) => ({ path, isWritten: true })),
      ...below.map((path) => ({ path, isWritten: isWritten(path) })),
    ];
  }

  async #queryEngine(engine: EngineClient): Promise<void> {
    const info = await engine
      .call("GET", "/info", { timeoutMs: DISK_SPACE_TIMEOUT_MS / 2 })
      .catch(() => undefined);
    const root = textAt(info, "DockerRootDir");
    if (!root.startsWith("/")) return;
    this.#askedAtMs = monotonicMs(this.#clock);
    this.root = root;
    this.images = await configuredStore(info, root);
  }
}

/**
 * Finds containerd's image store from the mounts of running containers. The Engine does not report
 * it.
 */
function storeOfContainers(root: string, mounts: readonly Mount[]): string | undefined {
  return mounts
    .filter(({ directory }) => isWithin(directory, root))
    .flatMap(({ options }) => options.flatMap((option) => UPPER_LAYER.exec(option)?.[1] ?? []))[0];
}

async function configuredStore(info: unknown, root: string): Promise<string> {
  if (!listAt(info, "DriverStatus").flat().includes("io.containerd.snapshotter.v1")) return root;
  if (!SYSTEM_CONTAINERD.test(textAt(info, "Containerd", "Address"))) {
    return join(root, "containerd");
  }
  const settings = await readFile("/etc/containerd/config.toml", "utf8").catch(() => "");
  return /^root\s*=\s*["'](\/.*?)["']/m.exec(settings)?.[1] ?? "/var/lib/containerd";
}

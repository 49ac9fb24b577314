import { existsSync, readdirSync } from "node:fs";
import { access, constants, realpath } from "node:fs/promises";
import type { NodeCondition } from "@waggle/swarm-state";
import { runPeriodically } from "@waggle/swarm-state/internal";
import { logFailure } from "../base/log-failure.ts";
import { DISK_CHECK_INTERVAL_MS } from "../limits.ts";
import { checkDisk } from "../system/check-disk.ts";
import { ignoreCodes, isAccessible, readKernelFileNow } from "../system/files.ts";
import { EXT4_STOPPED, readMounts, readOnlyCause } from "../system/mount-table.ts";
import { ignoreOutage } from "./engine/errors.ts";
import { LIST_INTERVAL_MS } from "./limits.ts";
import { findClosedNetworks } from "./networks/engine-networks.ts";
import type { DockerDependencies } from "./dependencies.ts";

const EXT4_DEVICES = "/proc/fs/ext4";

/**
 * Checks the disk of the Engine's root folder without writing to it, and describes any problem.
 * Also returns `undefined` if this process cannot see the folder.
 */
async function checkRootDisk(root: string, hadProblem: boolean): Promise<string | undefined> {
  const tryWrite = async (): Promise<void> => {
    // Only root may write there, but others may ask for the free space.
    await access(root, constants.W_OK).catch(ignoreCodes("EACCES"));
    if (await hasFailedExt4(root)) throw Object.assign(new Error("read-only"), { code: "EROFS" });
  };
  const isVisible = await isAccessible(root);
  const problem = isVisible ? await checkDisk(root, tryWrite, hadProblem) : undefined;
  return problem && `the disk of the Docker Engine (${root}) ${problem}`;
}

/**
 * Whether the path is on an ext4 file system that has stopped writing after an error. `access`
 * still succeeds there; only its options show it.
 */
async function hasFailedExt4(path: string): Promise<boolean> {
  if (isAllExt4Healthy()) return false;
  const mounts = readMounts();
  const hasAny = mounts.some(({ options }) => options.some((each) => EXT4_STOPPED.includes(each)));
  return hasAny && readOnlyCause(mounts, await realpath(path)) === "failed";
}

/** False if it is not known. Unlike the mount table, this does not grow with the containers. */
function isAllExt4Healthy(): boolean {
  const isHealthy = (device: string): boolean => {
    const options = readKernelFileNow(`${EXT4_DEVICES}/${device}/options`).split("\n");
    return options.length > 1 && !options.some((each) => EXT4_STOPPED.includes(each));
  };
  const devices = existsSync(EXT4_DEVICES) ? readdirSync(EXT4_DEVICES) : [];
  return devices.length > 0 && devices.every(isHealthy);
}

type Dependencies = Pick<
  DockerDependencies,
  "engine" | "watch" | "images" | "pruneImages" | "clock" | "logger"
>;

/**
 * The problems of the Engine: it does not respond, its disk is full or read-only, or its firewall
 * drops traffic.
 */
export class EngineConditions {
  readonly #deps: Dependencies;
  #diskProblem: string | undefined;
  #firewall: NodeCondition | undefined;

  constructor(deps: Dependencies) {
    this.#deps = deps;
  }

  current(): readonly NodeCondition[] {
    const engineProblem = this.#deps.watch.problem();
    const disk = this.#diskProblem;
    return [
      ...(engineProblem === undefined ? [] : [{ kind: "engine", message: engineProblem } as const]),
      ...(disk === undefined ? [] : [{ kind: "disk", subject: "engine", message: disk } as const]),
      ...(this.#firewall === undefined ? [] : [this.#firewall]),
    ];
  }

  /** Checks the disk, and the networks of an Engine with nftables, until `signal` is aborted. */
  watch(nodeId: string, onChange: () => void, signal: AbortSignal): void {
    const { engine, watch, clock, logger } = this.#deps;
    const context = { clock, logger, signal };
    let root = "";
    runPeriodically(context, "check the Engine's disk", DISK_CHECK_INTERVAL_MS, async () => {
      root = watch.info()?.rootFolder ?? root;
      const problem = await checkRootDisk(root, this.#diskProblem !== undefined);
      if (problem === this.#diskProblem || signal.aborted) return;
      this.#diskProblem = problem;
      if (problem === undefined) logger.info("the disk of the Docker Engine can be written again");
      else logger.warn(problem);
      onChange();
      // Prune now. Normally a failed container creation triggers pruning, but a node with this
      // condition is assigned no more containers.
      if (problem !== undefined) await pruneIfWanted(this.#deps);
    });
    const checkFirewall = async (): Promise<void> => {
      const usesNftables = watch.info()?.usesNftables === true;
      const found = usesNftables ? await findClosedNetworks(engine, nodeId) : undefined;
      if (found?.message === this.#firewall?.message || signal.aborted) return;
      this.#firewall = found;
      onChange();
    };
    runPeriodically(context, "check the Engine's firewall", LIST_INTERVAL_MS, () =>
      checkFirewall().catch(ignoreOutage),
    );
  }
}

/** Removes unused images from a full disk, if the options ask for it. Never rejects. */
export async function pruneIfWanted({ pruneImages, images, logger }: Dependencies): Promise<void> {
  if (!pruneImages) return;
  logger.warn("the disk is full: removing unused images");
  await images.prune().catch(logFailure(logger, "remove unused images"));
}

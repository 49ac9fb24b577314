import { readFile, rm, stat, writeFile } from "node:fs/promises";
import { createServer } from "node:net";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { removeAgentMemory } from "@waggle/swarm-agent";
import {
  endAbandonedContainers,
  endAbandonedProcesses,
  findAbandonedNodes,
} from "@waggle/swarm-agent/internal/abandoned";
import { createProcessExecutor } from "@waggle/swarm-agent/process";
import { oneAtATime, singleFlight } from "@waggle/swarm-state/internal";
import type { NodeContext } from "../../base/context.ts";
import { messageOf } from "../../base/errors.ts";
import { engineSocketOf, type DataDirectoryHistory } from "../../base/setup.ts";
import { stopLeftoverRelay } from "../../task-networks/relay/start-node-relay.ts";
import { systemDisk } from "../disk.ts";
import { removeLeftoverNetworks } from "../host-network.ts";
import { isServed } from "../socket-path.ts";
import { PREDECESSORS_MAX } from "./limits.ts";
import {
  forgetAtEarlierPath,
  readTenants,
  type DataDirectoryOwner,
  writeTenants,
} from "./record.ts";

/**
 * Longest time that a join or leave waits for the removal of an earlier node's leftovers. The
 * removal then continues in the background.
 */
const PREDECESSOR_WAIT_MS = 15_000;

/**
 * Delay before the removal of an earlier node's leftovers is retried, such as when the Docker
 * Engine is not running.
 */
const PREDECESSOR_RETRY_MS = 10_000;

/** A socket in Linux's abstract namespace. It disappears with its process. */
function socketOf(nodeId: string): string {
  return `\0waggle-member-${nodeId}`;
}

/**
 * Shows other nodes of this machine that this one runs, wherever its data directory is, until
 * `signal` is aborted.
 */
function announceRunning(nodeId: string, signal: AbortSignal): void {
  if (process.platform !== "linux") return;
  createServer((connection) => connection.destroy())
    .on("error", () => undefined)
    .listen({ path: socketOf(nodeId), signal })
    .unref();
}

export async function isRunning(nodeId: string): Promise<boolean> {
  return process.platform === "linux" && isServed(socketOf(nodeId));
}

/**
 * The file that names the owner of the overlay networks. They belong to a network namespace, and
 * end with a reboot, as the files in `/run` do.
 */
async function overlayFile(): Promise<string> {
  return `/run/waggle-overlay-${(await stat("/proc/self/ns/net")).ino}`;
}

/** Records that the bridges and rules of this machine now belong to this node. */
async function takeOverlay(nodeId: string): Promise<void> {
  await writeFile(await overlayFile(), nodeId);
}

/**
 * Calls `remove` if the overlay networks still belong to this node. Returns false if `remove`
 * fails.
 */
async function releaseOverlay(nodeId: string, remove: () => Promise<boolean>): Promise<boolean> {
  const file = await overlayFile().catch(() => "");
  if ((await readFile(file, "utf8").catch(() => "")) !== nodeId) return true;
  if (!(await remove())) return false;
  await rm(file, { force: true });
  return true;
}

type TenancyOptions = Pick<NodeContext, "dataDirectory" | "engineSocket" | "lateEngine" | "logger">;

/**
 * Removes the leftovers of a data directory's predecessors. A predecessor is a node that had this
 * very path, whose identity is no longer there, and that does not run elsewhere on the machine.
 */
export class MachineTenancy implements DataDirectoryHistory {
  readonly #options: TenancyOptions;
  readonly #tenants = new Map<string, DataDirectoryOwner>();
  readonly #cleaningUp = new Map<string, Promise<void>>();
  readonly #retries = new Map<string, NodeJS.Timeout>();
  #device: number | undefined;
  #saved: Promise<void> = Promise.resolve();
  readonly #serializeRecords = oneAtATime();
  /** The call of `recordTasks` that has not listed the tasks yet. */
  #nextRecord: Promise<void> | undefined;
  #hasWarned = false;
  #isClosed = false;

  private constructor(options: TenancyOptions) {
    this.#options = options;
  }

  static async open(options: TenancyOptions): Promise<DataDirectoryHistory> {
    const tenancy = new MachineTenancy(options);
    const { dataDirectory } = options;
    tenancy.#device = (await stat(dataDirectory).catch(() => undefined))?.dev;
    for (const tenant of await readTenants(dataDirectory)) {
      tenancy.#tenants.set(tenant.nodeId, tenant);
    }
    return tenancy;
  }

  /**
   * Cleans up after predecessors. If the directory is now on another file system, a predecessor's
   * disk may merely be unmounted, so the clean-up waits until this node becomes a member.
   */
  async endPredecessors(): Promise<void> {
    const { dataDirectory } = this.#options;
    // The record is absent in data from before 0.2.0.
    for (const nodeId of await findAbandonedNodes(join(dataDirectory, "processes"))) {
      if (!this.#tenants.has(nodeId)) {
        this.#tenants.set(nodeId, { nodeId, device: this.#device, taskIds: [] });
      }
    }
    const certain = [...this.#tenants.values()].filter(({ device }) => device === this.#device);
    if (certain.length > 0) {
      await stopLeftoverRelay(systemDisk, dataDirectory).catch(() => undefined);
    }
    await this.#cleanUpAll(certain);
  }

  async begin(nodeId: string, signal: AbortSignal): Promise<void> {
    announceRunning(nodeId, signal);
    // This node's directory may have been restored, so cancel any pending clean-up of its own id.
    clearTimeout(this.#retries.get(nodeId));
    await forgetAtEarlierPath(this.#options.dataDirectory, nodeId).catch((error: unknown) =>
      this.#warn(error),
    );
    const others = [...this.#tenants.values()].filter((tenant) => tenant.nodeId !== nodeId);
    const ended = this.#cleanUpAll(others);
    // A restart must not wait: the swarm would replace its tasks.
    if (!this.#tenants.has(nodeId)) await ended;
    const taskIds = await this.#heldTaskIds();
    this.#put({ nodeId, device: this.#device, taskIds });
  }

  /** Records the node's process tasks. Calls during a write are batched into the next write. */
  recordTasks(nodeId: string): Promise<void> {
    this.#nextRecord ??= this.#serializeRecords(async () => {
      this.#nextRecord = undefined;
      const taskIds = await this.#heldTaskIds();
      // Skip the update if the node has left its swarm meanwhile.
      if (this.#tenants.has(nodeId)) this.#put({ nodeId, device: this.#device, taskIds });
      await this.#saved;
    });
    return this.#nextRecord;
  }

  ownOverlay(nodeId: string): void {
    takeOverlay(nodeId).catch((error: unknown) => this.#warn(error));
  }

  async left(): Promise<void> {
    await this.#cleanUpAll([...this.#tenants.values()]);
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    for (const timer of this.#retries.values()) clearTimeout(timer);
    await this.#saved;
  }

  /** Cleans up after these nodes. The wait has a timeout, because the Engine may hang. */
  async #cleanUpAll(tenants: readonly DataDirectoryOwner[]): Promise<void> {
    const ended = Promise.all(tenants.map((tenant) => this.#cleanUp(tenant)));
    await Promise.race([ended, sleep(PREDECESSOR_WAIT_MS, undefined, { ref: false })]);
  }

  #cleanUp(tenant: DataDirectoryOwner): Promise<void> {
    return singleFlight(this.#cleaningUp, tenant.nodeId, () => this.#tryCleanUp(tenant));
  }

  async #tryCleanUp(tenant: DataDirectoryOwner): Promise<void> {
    const { nodeId } = tenant;
    const isRetry = this.#retries.has(nodeId);
    clearTimeout(this.#retries.get(nodeId));
    try {
      // If the node is still running, its directory was moved or this one is a copy, so remove
      // nothing.
      if (!(await isRunning(nodeId))) await removeLeftovers(this.#options, tenant);
      this.#retries.delete(nodeId);
      this.#tenants.delete(nodeId);
    } catch (error) {
      const message = "could not remove all that an earlier node left; trying again";
      this.#options.logger[isRetry ? "debug" : "warn"](message, {
        nodeId,
        error: messageOf(error),
      });
      const retry = (): void => void this.#cleanUp(tenant);
      if (!this.#isClosed) {
        this.#retries.set(nodeId, setTimeout(retry, PREDECESSOR_RETRY_MS).unref());
      }
    }
    this.#save();
    await this.#saved;
  }

  async #heldTaskIds(): Promise<string[]> {
    const directory = join(this.#options.dataDirectory, "processes");
    const held = createProcessExecutor({ directory }).heldTaskIds?.();
    return [...((await held?.catch((error: unknown) => this.#warn(error))) ?? [])];
  }

  #put(tenant: DataDirectoryOwner): void {
    this.#tenants.delete(tenant.nodeId);
    this.#tenants.set(tenant.nodeId, tenant);
    this.#save();
  }

  #save(): void {
    if (this.#isClosed) return;
    const tenants = [...this.#tenants.values()].slice(-PREDECESSORS_MAX - 1);
    this.#saved = this.#saved
      .then(() => writeTenants(this.#options.dataDirectory, tenants))
      .catch((error: unknown) => this.#warn(error));
  }

  #warn(error: unknown): void {
    if (this.#hasWarned) return;
    this.#hasWarned = true;
    this.#options.logger.info(
      "cannot write beside the data directory. If it is ever removed, remove this node's containers manually",
      { reason: messageOf(error) },
    );
  }
}

/**
 * Removes an earlier node's processes, in-memory agent files, containers and overlay networks.
 * @throws the first error, after all removals were attempted.
 */
async function removeLeftovers(
  options: TenancyOptions,
  { nodeId, taskIds }: DataDirectoryOwner,
): Promise<void> {
  const { dataDirectory, logger } = options;
  const socketPath = engineSocketOf(options);
  const directory = join(dataDirectory, "processes");
  const results = await Promise.allSettled([
    endAbandonedProcesses({ nodeId, directory, taskIds }),
    removeAgentMemory({ nodeId, directory: join(dataDirectory, "agent") }),
    socketPath !== undefined && endAbandonedContainers({ nodeId, socketPath }),
    releaseOverlay(nodeId, () => removeLeftoverNetworks(logger)).then((isRemoved) => {
      if (!isRemoved) throw new Error("its overlay networks are still there");
    }),
  ]);
  for (const result of results) if (result.status === "rejected") throw result.reason;
  logger.info("nothing is left of an earlier node of this data directory", { nodeId });
}

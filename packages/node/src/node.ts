import { hostname } from "node:os";
import { join, resolve } from "node:path";
import { lazyOffsitePort } from "./backups/bucket/lazy-offsite.ts";
import { silentLogger } from "./base/logger.ts";
import { launchNode, type LaunchOptions } from "./launch.ts";
import { openDataDirectory } from "./system/data-directory/open.ts";
import { systemPlatform } from "./system/platform.ts";
import { installedProgram } from "./system/program.ts";
import { type ApiSockets, serveApi } from "./system/serve-api.ts";

/** Options of {@link startNode}. The README lists the defaults. */
export interface NodeOptions
  extends Partial<Omit<LaunchOptions, "apiSockets" | "onStore">>, Partial<ApiSockets> {
  /** Created if it does not exist. A node that finds a membership there resumes it. */
  readonly dataDirectory: string;
  /** Whether the caller holds the lock of `openDataDirectory`. Default: no, the node takes it. */
  readonly isDirectoryLocked?: boolean;
}

/** A running node with its API. */
export interface RunningNode {
  /** For `docker -H unix://…` and `@waggle/client`. */
  readonly socketPath: string;
  /**
   * Stops the node. `stopTasks` is by default the option `stopsTasks`. Later calls wait for the
   * first one.
   */
  stop(options?: { readonly stopTasks?: boolean }): Promise<void>;
}

/**
 * Starts a node and serves its API.
 * @throws NodeError if the directory or the port is in use, or the directory is damaged. Nothing is
 *   running then.
 */
export async function startNode(options: NodeOptions): Promise<RunningNode> {
  const { dataDirectory, logger = silentLogger, program = installedProgram() } = options;
  const { socketPath = join(dataDirectory, "docker.sock"), socketGroup } = options;
  const sockets = { ...options, socketPath, logger };
  const isForGroup = socketGroup !== undefined;
  const release =
    options.isDirectoryLocked === true
      ? undefined
      : await openDataDirectory(dataDirectory, socketPath, { isForGroup });
  try {
    const settings = {
      ...options,
      hostname: options.hostname ?? hostname(),
      listenAddress: options.listenAddress,
      engineSocket: options.engineSocket,
      apiSockets: socketsForTasks(sockets),
      platform: options.platform ?? systemPlatform,
      program,
      logger,
    };
    const served = Promise.withResolvers<string>();
    const offsite = lazyOffsitePort(settings.platform.clock, served.promise);
    const node = await launchNode({ ...settings, offsite }, (deps) => serveApi(deps, sockets));
    served.resolve(socketPath);
    const nodeId = (node.state.member?.identity ?? node.state.locked)?.nodeId;
    logger.info("node started", { socketPath: node.api.socketPath, nodeId });
    let stopped: Promise<void> | undefined;
    return {
      socketPath: node.api.socketPath,
      stop: ({ stopTasks = options.stopsTasks === true } = {}) =>
        (stopped ??= node.stop({ stopTasks }).finally(() => release?.())),
    };
  } catch (error) {
    await release?.();
    throw error;
  }
}

/**
 * The API sockets that containers may mount. Only on Linux: elsewhere the Engine runs in a virtual
 * machine, which cannot reach them.
 */
function socketsForTasks({ socketPath, sharedSocketPath }: ApiSockets): readonly string[] {
  if (process.platform !== "linux") return [];
  return [resolve(socketPath), ...(sharedSocketPath === undefined ? [] : [sharedSocketPath])];
}

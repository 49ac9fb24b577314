import { createEngineApi, type EngineApi, type EnginePorts } from "@waggle/engine-api";
import { messageOf } from "../base/errors.ts";
import type { Logger } from "../base/logger.ts";
import { grantGroupAccess, ensureSharedFolder } from "./shared-socket.ts";
import { assertSocketFree } from "./socket-path.ts";

/** Where a node serves its API. */
export interface ApiSockets {
  readonly socketPath: string;
  /** A second socket, which other users can reach. Default: none. */
  readonly sharedSocketPath?: string | undefined;
  /** The group whose members may use the sockets. Default: `docker` if the node runs as root. */
  readonly socketGroup?: string | undefined;
}

export interface ServedApi {
  /** The path to tell users. */
  readonly socketPath: string;
  close(): Promise<void>;
}

/** @throws NodeError, or the system's error. Nothing listens then. */
export async function serveApi(
  deps: EnginePorts,
  { socketPath, sharedSocketPath, socketGroup, logger }: ApiSockets & { readonly logger: Logger },
): Promise<ServedApi> {
  const apis: EngineApi[] = [];
  const close = async (): Promise<void> => {
    await Promise.all(apis.map((api) => api.close()));
  };
  const listen = async (path: string): Promise<string> => {
    const api = createEngineApi(deps);
    apis.push(api);
    await api.listen(path);
    return path;
  };
  const listenShared = async (path: string): Promise<string | undefined> => {
    try {
      await ensureSharedFolder();
      await assertSocketFree(path);
      return await listen(path);
    } catch (error) {
      logger.warn("only root can use this node's API", { reason: messageOf(error) });
      return undefined;
    }
  };
  try {
    // Clients wait for the main socket, so open the shared one first.
    const shared =
      sharedSocketPath === undefined ? undefined : await listenShared(sharedSocketPath);
    if (shared !== undefined) await grantGroupAccess(shared, socketGroup);
    await listen(socketPath);
    if (shared === undefined) await grantGroupAccess(socketPath, socketGroup);
    return { socketPath: shared ?? socketPath, close };
  } catch (error) {
    await close();
    throw error;
  }
}

// For programs that start or look for a node on this machine. It loads none of the code of a node.
export { NodeError } from "./base/errors.ts";
export {
  DASHBOARD_HOST,
  DEFAULT_DASHBOARD_PORT,
  DEFAULT_HTTPS_DASHBOARD_PORT,
  DEFAULT_USER_PORT,
} from "./base/settings.ts";
export { isDataDirectoryLocked } from "./system/data-directory/lock.ts";
export { openDataDirectory } from "./system/data-directory/open.ts";
export {
  MOVED_ENGINE_SOCKET,
  behindNode,
  restoreDockerSocket,
  takeDockerSocket,
} from "./system/docker-socket.ts";
export {
  USUAL_ENGINE_SOCKET,
  awaitEngine,
  contextHost,
  findEngine,
  type EngineSearch,
} from "./system/find-engine.ts";
export { SYSTEM_DATA_DIRECTORY, sharedSocketOf } from "./system/shared-socket.ts";
export { isServed } from "./system/socket-path.ts";

// Released names that only the app of Waggle needs. They keep working.
export {
  /** @deprecated Only the app of Waggle needs it. */
  codeOf,
  /** @deprecated Only the app of Waggle needs it. */
  connectFailure,
  /** @deprecated Only the app of Waggle needs it. */
  type Finding,
  /** @deprecated Only the app of Waggle needs it. */
  forwardAbort,
  /** @deprecated Only the app of Waggle needs it. */
  type Host,
  /** @deprecated Only the app of Waggle needs it. */
  isFreeForTcp,
  /** @deprecated Only the app of Waggle needs it. */
  isLoopback,
  /** @deprecated Only the app of Waggle needs it. */
  isRoot,
  /** @deprecated Only the app of Waggle needs it. */
  LockedPorts,
  /** @deprecated Only the app of Waggle needs it. */
  LOOPBACK,
  /** @deprecated Only the app of Waggle needs it. */
  messageOf,
  /** @deprecated Only the app of Waggle needs it. */
  outsideAddresses,
  /** @deprecated Only the app of Waggle needs it. */
  systemDisk,
} from "./internal.ts";

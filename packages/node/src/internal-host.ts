// For Waggle's app, which starts or locates a node on this machine. It does not load the node's
// implementation.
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
  findEngine,
  type EngineSearch,
} from "./system/find-engine.ts";
export { SYSTEM_DATA_DIRECTORY, sharedSocketOf } from "./system/shared-socket.ts";
export { isServed } from "./system/socket-path.ts";

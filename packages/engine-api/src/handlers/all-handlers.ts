import type { Route } from "../http/exchange.ts";
import type { EnginePorts } from "../ports.ts";
import { addArchiveRoutes } from "./archive.ts";
import { addArtifactRoutes } from "./artifacts.ts";
import { addBackupRoutes } from "./backup.ts";
import { addCertificateRoutes } from "./https.ts";
import { addContainerRoutes, startContainer } from "./networks/attachments.ts";
import { passOnWithNetworkNames } from "../engine/network-names.ts";
import { addDistributionRoutes } from "./distribution.ts";
import { addEventRoute } from "./events.ts";
import { addExplainRoutes } from "./explain.ts";
import { addExecRoutes } from "./exec.ts";
import { addFileRoutes } from "./files.ts";
import { addHostRoutes } from "./routes.ts";
import { addJobRoutes } from "./schedules.ts";
import { addLocalTaskRoutes } from "./local-tasks.ts";
import { addLogRoutes } from "./logs.ts";
import { addNetworkRoutes } from "./networks/handlers.ts";
import { addNodeRoutes } from "./nodes.ts";
import { passOnRoute, USE_ENGINE } from "../engine/forward.ts";
import { addRebalanceRoute } from "./rebalance.ts";
import { createRouter, type FoundRoute, type Router } from "../server/router.ts";
import { addServiceRoutes } from "./services.ts";
import { addStackRoutes } from "./stacks/handlers.ts";
import { addSwarmRoutes } from "./swarm.ts";
import { addSystemRoutes } from "./system.ts";
import { addTaskRoutes } from "./tasks.ts";
import { addUsageRoute } from "./usage.ts";
import { addUserRoutes } from "./users.ts";
import { addVolumeRoutes } from "./volumes/handlers.ts";
import { addRoutesWithoutEngine } from "./without-engine.ts";

/** A Docker Engine would answer these for its own swarm mode. */
const SWARM_PATH =
  /^\/(?:swarm|nodes|services|stacks|tasks|routes|certificates|acme|secrets|configs)(?:\/|$)/;

const BUILD_PATH = /^\/(?:build|session|grpc)$/;
const BUILD =
  "build on a manager: run `swarm-node deploy` on a machine with Docker, which builds there and uploads the image";

/** All routes of the API. */
export type Routes = (method: string, path: string, ports: EnginePorts) => FoundRoute | undefined;

/** The routes that this API answers itself. */
export function createSwarmRouter(): Router {
  const router = createRouter();
  addSystemRoutes(router);
  addSwarmRoutes(router);
  addBackupRoutes(router);
  addArtifactRoutes(router);
  addUserRoutes(router);
  addVolumeRoutes(router);
  addHostRoutes(router);
  addCertificateRoutes(router);
  addNodeRoutes(router);
  addServiceRoutes(router);
  addRebalanceRoute(router);
  addExplainRoutes(router);
  addStackRoutes(router);
  addJobRoutes(router);
  addTaskRoutes(router);
  addUsageRoute(router);
  addLogRoutes(router);
  addLocalTaskRoutes(router);
  addFileRoutes(router);
  addNetworkRoutes(router);
  addContainerRoutes(router);
  addExecRoutes(router);
  addArchiveRoutes(router);
  addDistributionRoutes(router);
  addEventRoute(router);
  return router;
}

/**
 * Requests that do not concern the swarm are forwarded to the node's Docker Engine. A node without one answers them
 * itself.
 */
export function createRoutes(): Routes {
  const router = createSwarmRouter();
  const withoutEngine = createRouter();
  addRoutesWithoutEngine(withoutEngine);
  return (method, path, ports) => {
    const found = router.find(method, path);
    if (found !== undefined || SWARM_PATH.test(path)) return found;
    const ofEngine: FoundRoute | undefined =
      ports.engine?.() === undefined
        ? withoutEngine.find(method, path)
        : { method, path, access: "admin", route: engineRoute(method, path), params: {} };
    return ofEngine && { ...ofEngine, action: BUILD_PATH.test(path) ? BUILD : USE_ENGINE };
  };
}

/** The route of a request that the node's Docker Engine answers. */
function engineRoute(method: string, path: string): Route {
  if (method === "GET" && ["/containers/json", "/system/df"].includes(path))
    return passOnWithNetworkNames;
  const isStart = method === "POST" && /^\/containers\/[^/]+\/(?:re)?start$/.test(path);
  return isStart ? startContainer : passOnRoute;
}

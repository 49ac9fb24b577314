import { requireEngine } from "../engine/forward.ts";
import { EngineApiError } from "../errors.ts";
import { type Exchange, json, type Reply } from "../http/exchange.ts";
import type { Router } from "../server/router.ts";

/** Paths of the Docker Engine's own API. */
const enginePaths = [
  "/auth",
  "/build",
  "/build/*",
  "/commit",
  "/containers/*",
  "/exec/*",
  "/grpc",
  "/session",
  "/volumes/*",
] as const;

/** Names of images and plugins can contain slashes, so one handler takes all paths below. */
const pathsOfNames = ["/images/*", "/plugins/*"] as const;

/**
 * Responses of a node without a Docker Engine. Lists are empty and names are not found, so that
 * `docker ps` and `docker inspect` work. All other requests fail with an error that says what is
 * missing.
 */
export function addHandlersWithoutEngine(router: Router): void {
  for (const path of ["/containers/json", "/images/json", "/plugins"]) {
    router.on("GET", path, "admin", () => json([]));
  }
  router.on("GET", "/volumes", "admin", () => json({ Volumes: [], Warnings: null }));
  router.on("GET", "/system/df", "admin", () =>
    json({ LayersSize: 0, Images: [], Containers: [], Volumes: [], BuildCache: [] }),
  );
  router.on("GET", "/volumes/:id", "admin", ({ params }) =>
    notFound(`get ${params["id"] ?? ""}: no such volume`),
  );
  router.on("GET", "/images/*", "admin", (exchange) =>
    notFound(`No such image: ${withTag(inspectedName(exchange))}`),
  );
  router.on("GET", "/plugins/*", "admin", (exchange) =>
    notFound(`plugin "${inspectedName(exchange)}" not found`),
  );
  for (const path of enginePaths) router.on("GET", path, "admin", refuse);
  for (const path of [...enginePaths, ...pathsOfNames]) {
    for (const method of ["HEAD", "POST", "PUT", "DELETE"] as const) {
      router.on(method, path, "admin", refuse);
    }
  }
}

/** `requireEngine` throws, unless an Engine became available just now. */
function refuse({ ports }: Exchange): never {
  requireEngine(ports);
  throw new EngineApiError(503, "the container engine of this node has just started: try again");
}

function inspectedName(exchange: Exchange): string {
  return /^(.+)\/json$/.exec(exchange.params["*"] ?? "")?.[1] ?? refuse(exchange);
}

function withTag(image: string): string {
  return /[:@][^/]*$/.test(image) ? image : `${image}:latest`;
}

function notFound(message: string): Reply {
  throw new EngineApiError(404, message);
}

import type { IncomingMessage } from "node:http";
import { inferDockerReason } from "@waggle/client/internal";
import { executorFor } from "@waggle/swarm-state/internal";
import { queryEngine, readResponseText } from "../engine/query-engine.ts";
import { forwardToEngine } from "../engine/forward.ts";
import { requestHeaders } from "../engine/headers.ts";
import { isImageName } from "../engine/registry-lookup.ts";
import { proxyRequest } from "../engine/proxy.ts";
import { type Exchange, json, type Reply } from "../http/exchange.ts";
import type { EnginePorts } from "../ports.ts";
import type { Router } from "../server/router.ts";

/**
 * The docker command asks for an image's digest and adds it to the spec, so that all nodes run the
 * same image.
 */
export function addDistributionHandlers(router: Router): void {
  router.on("GET", "/distribution/*", "deploy", inspect);
}

async function inspect(exchange: Exchange): Promise<Reply> {
  const { ports, request } = exchange;
  const image = imageOf(exchange);
  if (executorFor(image) === "process") return withoutDigest();
  if (ports.engine?.() === undefined) return inspectForUser(exchange, image);
  // `deploy` must tell a registry that is away from one that lacks the image.
  if (exchange.query.has("failures") || !(await isOnlyHere(ports, image))) {
    return forwardToEngine(exchange);
  }
  const path = request.url ?? "";
  const answer = await queryEngine(ports, { path, headers: requestHeaders(request) });
  return answer === undefined ? withoutDigest() : json(JSON.parse(answer.text));
}

/**
 * Looks up an image for the role `deploy`. Only such lookups reach the Engine for this role;
 * its tasks could make a node query the same registry anyway.
 */
async function inspectForUser(exchange: Exchange, image: string): Promise<Reply> {
  const engine = exchange.lookupEngine?.();
  if (engine === undefined || !isImageName(image)) return withoutDigest();
  return proxyRequest(engine, exchange, {
    path: `/distribution/${image}/json`,
    rewrite: withoutErrorText,
  });
}

/** Hides the Engine's error messages, which can name its proxy or quote another server. */
async function* withoutErrorText(answer: IncomingMessage): AsyncGenerator<string> {
  const text = await readResponseText(answer.setEncoding("utf8"));
  const message =
    inferDockerReason(text) === "no-route"
      ? "no route leads to the registry"
      : `the lookup in the registry failed with status ${answer.statusCode}`;
  yield answer.statusCode === 200 ? text : JSON.stringify({ message });
}

/**
 * Whether this node's Engine has the image and no other node runs containers. Then no digest is
 * needed if no registry responds: all tasks run the same image anyway.
 */
async function isOnlyHere(ports: EnginePorts, image: string): Promise<boolean> {
  const nodes = (await ports.control()?.listNodes()) ?? [];
  const executor = executorFor(image);
  const capableNodes = nodes.filter(({ node }) =>
    node.description?.engine.executors.includes(executor),
  );
  return (
    capableNodes.length === 1 &&
    (await queryEngine(ports, { path: `/images/${image}/json` })) !== undefined
  );
}

function imageOf({ params }: Exchange): string {
  return (params["*"] ?? "").replace(/\/json$/, "");
}

/**
 * With an empty digest, the docker command leaves the image name unchanged and prints no warning.
 */
function withoutDigest(): Reply {
  return json({ Descriptor: { mediaType: "", digest: "", size: 0 }, Platforms: [] });
}

import { imageRepository, type Service, type ServiceSpec } from "@waggle/swarm-state";
import { isRestricted } from "../access/access.ts";
import { EngineApiError } from "../errors.ts";
import type { Exchange } from "../http/exchange.ts";

/**
 * Adds the credentials for the image's registry, which come in a header, to the spec. They are never returned to
 * clients. An update without credentials keeps those of the current or of the previous spec.
 * @throws EngineApiError 500 with Docker's text.
 */
export function withRegistryAuth(
  exchange: Pick<Exchange, "request" | "query" | "caller">,
  spec: ServiceSpec,
  before?: Service,
): ServiceSpec {
  const given = exchange.request.headers["x-registry-auth"];
  const registryAuth =
    typeof given === "string" && given !== "" ? given : keptAuth(exchange, spec, before);
  if (registryAuth === undefined) return spec;
  return {
    ...spec,
    task: { ...spec.task, container: { ...spec.task.container, registryAuth } },
  };
}

/** With another image, the role `deploy` could send them to its own registry, or pull what is not for this stack. */
function keptAuth(
  { query, caller }: Pick<Exchange, "query" | "caller">,
  { task }: ServiceSpec,
  before: Service | undefined,
): string | undefined {
  const { image = "", registryAuth } = keptSpec(query, before)?.task.container ?? {};
  const isSame = imageRepository(image) === imageRepository(task.container.image);
  return isSame || !isRestricted(caller) ? registryAuth : undefined;
}

function keptSpec(query: URLSearchParams, before: Service | undefined): ServiceSpec | undefined {
  const source = query.get("registryAuthFrom") ?? "";
  if (source === "" || source === "spec") return before?.spec;
  if (source !== "previous-spec") {
    throw new EngineApiError(500, "unsupported registryAuthFrom value");
  }
  if (before?.previousSpec !== undefined) return before.previousSpec;
  throw new EngineApiError(500, "service does not have a previous spec");
}

import createFindMyWay, { type HTTPMethod } from "find-my-way";
import type { Endpoint } from "@waggle/client/internal/endpoints";
import type { Access } from "../access/access.ts";
import { EngineApiError } from "../errors.ts";
import type { EndpointHandler } from "../http/endpoint-handler.ts";
import type { Handler } from "../http/exchange.ts";
import { PATH_PARAMETER_LENGTH_MAX } from "../limits.ts";
import type { EnginePorts } from "../ports.ts";

/** A handler as it was registered. */
export interface DeclaredHandler {
  readonly method: string;
  /** With the names of its parameters, e.g. `/services/:id`. */
  readonly path: string;
  readonly access: Access;
  readonly handler: Handler;
  /** The action named in an "access denied" message. Default: the method and path. */
  readonly action?: string | undefined;
}

/** A handler with the parameters of the requested path. */
export interface FoundHandler extends DeclaredHandler {
  readonly params: Readonly<Record<string, string | undefined>>;
}

/** Finds the handler of a request. */
export interface Router {
  /** Registers the handler for one of Docker's endpoints. Unknown query parameters are ignored. */
  on(method: HTTPMethod, path: string, access: Access, handler: Handler): void;
  /** Registers the handler for one of Waggle's own endpoints. */
  serve<E extends Endpoint>(
    endpoint: E,
    access: Access,
    handler: NoInfer<EndpointHandler<E>>,
  ): void;
  find(method: string, path: string): FoundHandler | undefined;
  readonly declared: readonly DeclaredHandler[];
}

export function createRouter(): Router {
  const table = createFindMyWay({ maxParamLength: PATH_PARAMETER_LENGTH_MAX, caseSensitive: true });
  const declared: DeclaredHandler[] = [];
  const on: Router["on"] = (method, path, access, handler) => {
    const entry = { method, path, access, handler };
    declared.push(entry);
    table.on(method, path, () => undefined, entry);
  };
  return {
    declared,
    on,
    serve: (endpoint, access, handler) =>
      on(endpoint.method, endpoint.path, access, (exchange) => {
        if (endpoint.strict === true) rejectUnknownParameters(endpoint, exchange.query);
        // The path has matched, so the request has all its path parameters.
        return (handler as Handler)(exchange);
      }),
    find: (method, path) => {
      const found = table.find(method as HTTPMethod, path);
      // Parameters cannot be empty: `/services/` is not a service.
      if (found === null || Object.values(found.params).includes("")) return undefined;
      return { ...(found.store as DeclaredHandler), params: found.params };
    },
  };
}

function rejectUnknownParameters(
  { method, path, query: known = {} }: Endpoint,
  query: URLSearchParams,
): void {
  for (const [name, value] of query) {
    if (value !== "" && !Object.hasOwn(known, name)) {
      throw new EngineApiError(400, `${method} ${path} has no parameter ${name}. Nothing changed`);
    }
  }
}

/** Finds the handler of a request. */
export type HandlerFinder = (
  method: string,
  path: string,
  ports: EnginePorts,
) => FoundHandler | undefined;

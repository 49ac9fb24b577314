import createFindMyWay, { type HTTPMethod } from "find-my-way";
import type { Access } from "../access/access.ts";
import { EngineApiError } from "../errors.ts";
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
  /** What a refusal says that the user may not do. Default: use the method and path. */
  readonly action?: string | undefined;
}

/** A handler with the parameters of the requested path. */
export interface FoundHandler extends DeclaredHandler {
  readonly params: Readonly<Record<string, string | undefined>>;
}

/** Finds the handler of a request. */
export interface Router {
  on(method: HTTPMethod, path: string, access: Access, handler: Handler): void;
  /**
   * For handlers that have a dry run. These are not part of Docker's API, and refuse other parameters than `known`: a
   * typing error must not carry out the request. All other handlers ignore unknown parameters, as Docker does.
   */
  onStrict(path: string, access: Access, known: readonly string[], handler: Handler): void;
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
    onStrict: (path, access, known, handler) => {
      const checked: Handler = (exchange) => {
        for (const [name, value] of exchange.query)
          if (value !== "" && !known.includes(name))
            throw new EngineApiError(400, `POST ${path} has no parameter ${name}. Nothing changed`);
        return handler(exchange);
      };
      on("POST", path, access, checked);
    },
    find: (method, path) => {
      const found = table.find(method as HTTPMethod, path);
      // Parameters cannot be empty: `/services/` is not a service.
      if (found === null || Object.values(found.params).includes("")) return undefined;
      return { ...(found.store as DeclaredHandler), params: found.params };
    },
  };
}

/** Finds the handler of a request. */
export type HandlerFinder = (
  method: string,
  path: string,
  ports: EnginePorts,
) => FoundHandler | undefined;

import createFindMyWay, { type HTTPMethod } from "find-my-way";
import type { Access } from "../access/access.ts";
import { EngineApiError } from "../errors.ts";
import type { Route } from "../http/exchange.ts";
import { PATH_PARAMETER_LENGTH_MAX } from "../limits.ts";

/** A route as it was registered. */
export interface DeclaredRoute {
  readonly method: string;
  /** With the names of its parameters, e.g. `/services/:id`. */
  readonly path: string;
  readonly access: Access;
  readonly route: Route;
  /** What a refusal says that the user may not do. Default: use the method and path. */
  readonly action?: string | undefined;
}

/** A route with the parameters of the requested path. */
export interface FoundRoute extends DeclaredRoute {
  readonly params: Readonly<Record<string, string | undefined>>;
}

/** Finds the route of a request. */
export interface Router {
  on(method: HTTPMethod, path: string, access: Access, route: Route): void;
  /**
   * For routes that have a dry run. These are not part of Docker's API, and refuse other parameters than `known`: a
   * typing error must not carry out the request. All other routes ignore unknown parameters, as Docker does.
   */
  onStrict(path: string, access: Access, known: readonly string[], route: Route): void;
  find(method: string, path: string): FoundRoute | undefined;
  readonly declared: readonly DeclaredRoute[];
}

export function createRouter(): Router {
  const table = createFindMyWay({ maxParamLength: PATH_PARAMETER_LENGTH_MAX, caseSensitive: true });
  const declared: DeclaredRoute[] = [];
  const on: Router["on"] = (method, path, access, route) => {
    const entry = { method, path, access, route };
    declared.push(entry);
    table.on(method, path, () => undefined, entry);
  };
  return {
    declared,
    on,
    onStrict: (path, access, known, route) => {
      const checked: Route = (exchange) => {
        for (const [name, value] of exchange.query)
          if (value !== "" && !known.includes(name))
            throw new EngineApiError(400, `POST ${path} has no parameter ${name}. Nothing changed`);
        return route(exchange);
      };
      on("POST", path, access, checked);
    },
    find: (method, path) => {
      const found = table.find(method as HTTPMethod, path);
      // Parameters cannot be empty: `/services/` is not a service.
      if (found === null || Object.values(found.params).includes("")) return undefined;
      return { ...(found.store as DeclaredRoute), params: found.params };
    },
  };
}

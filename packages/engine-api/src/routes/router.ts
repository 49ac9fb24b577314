import createFindMyWay, { type HTTPMethod } from "find-my-way";
import { EngineApiError } from "../errors.ts";
import type { Route } from "../http/exchange.ts";
import { PATH_PARAMETER_LENGTH_MAX } from "../limits.ts";

/** A route with the parameters of the requested path. */
export interface FoundRoute {
  readonly route: Route;
  readonly params: Readonly<Record<string, string | undefined>>;
}

/** Finds the route of a request. */
export interface Router {
  on(method: HTTPMethod, path: string, route: Route): void;
  /**
   * For routes that have a dry run. These are not part of Docker's API, and refuse other parameters than `known`: a
   * typing error must not carry out the request. All other routes ignore unknown parameters, as Docker does.
   */
  onStrict(path: string, known: readonly string[], route: Route): void;
  find(method: string, path: string): FoundRoute | undefined;
}

export function createRouter(): Router {
  const table = createFindMyWay({ maxParamLength: PATH_PARAMETER_LENGTH_MAX, caseSensitive: true });
  const unused = (): void => undefined;
  return {
    on: (method, path, route) => table.on(method, path, unused, route),
    onStrict: (path, known, route) => {
      const checked: Route = (exchange) => {
        for (const [name, value] of exchange.query)
          if (value !== "" && !known.includes(name))
            throw new EngineApiError(400, `POST ${path} has no parameter ${name}. Nothing changed`);
        return route(exchange);
      };
      table.on("POST", path, unused, checked);
    },
    find: (method, path) => {
      const found = table.find(method as HTTPMethod, path);
      // Parameters cannot be empty: `/services/` is not a service.
      if (found === null || Object.values(found.params).includes("")) return undefined;
      return { route: found.store as Route, params: found.params };
    },
  };
}

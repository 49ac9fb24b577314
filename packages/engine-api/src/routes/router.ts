import createFindMyWay, { type HTTPMethod } from "find-my-way";
import type { Route } from "../http/exchange.ts";
import { PATH_PARAMETER_LENGTH_MAX } from "../limits.ts";
import { checkParameters } from "./query-parameters.ts";

/** A route with the parameters of the requested path. */
export interface FoundRoute {
  readonly route: Route;
  readonly params: Readonly<Record<string, string | undefined>>;
}

/** Finds the route of a request. */
export interface Router {
  on(method: HTTPMethod, path: string, route: Route): void;
  find(method: string, path: string): FoundRoute | undefined;
}

export function createRouter(): Router {
  const table = createFindMyWay({ maxParamLength: PATH_PARAMETER_LENGTH_MAX, caseSensitive: true });
  const unused = (): void => undefined;
  return {
    on: (method, path, route) => {
      const checked: Route = (exchange) => {
        checkParameters(`${method} ${path}`, exchange.query);
        return route(exchange);
      };
      table.on(method, path, unused, checked);
    },
    find: (method, path) => {
      const found = table.find(method as HTTPMethod, path);
      // Parameters cannot be empty: `/services/` is not a service.
      if (found === null || Object.values(found.params).includes("")) return undefined;
      return { route: found.store as Route, params: found.params };
    },
  };
}

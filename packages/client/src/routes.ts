import type { Connection } from "./connection.ts";
import { endpoints } from "./endpoints/table.ts";
import type { CallOptions } from "./options.ts";
import type { RouteJson } from "./types/route.ts";

/** The routes from host names to services. The labels `waggle.route.…` of a service set them. */
export interface Routes {
  /** Sorted by host name and path. */
  list(options?: CallOptions): Promise<RouteJson[]>;
}

export function createRoutes(http: Connection): Routes {
  return { list: (options = {}) => http.call(endpoints.listRoutes, options) };
}

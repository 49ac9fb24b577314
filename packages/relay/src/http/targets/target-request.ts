import type { Route } from "../../http-types.ts";
import type { Origin } from "../clients/client.ts";
import type { Request } from "../clients/request.ts";
import { withoutPrefix } from "../without-prefix.ts";
import { acceptsGzip, isRead } from "./compression.ts";
import { namesGzipTag, withTargetTags } from "./entity-tags.ts";

/** The request that the targets of a route receive. */
export function targetRequestOf(request: Request, route: Route, origin: Origin): Request {
  let { target, fields } = request;
  // Also without `compress`: the client may have its tag from another route, or from earlier.
  if (namesGzipTag(fields)) {
    const mayGetGzip = route.compress === true && acceptsGzip(request);
    fields = withTargetTags(fields, isRead(request.method) && !mayGetGzip);
  }
  fields = [
    ...fields,
    ["X-Forwarded-For", origin.address],
    ["X-Forwarded-Proto", origin.scheme],
    ["X-Forwarded-Host", request.authority],
  ];
  if (route.stripPrefix) {
    target = withoutPrefix(target, route.stripPrefix);
    fields.push(["X-Forwarded-Prefix", route.stripPrefix]);
  }
  return { ...request, target, fields };
}

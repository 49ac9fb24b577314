import { list, optional, record } from "../../helpers/schema/composites.ts";
import { flag, oneOf } from "../../helpers/schema/scalars.ts";
import type { Schema } from "../../helpers/schema/schema.ts";
import { LIST_ITEMS_MAX } from "../limits.ts";
import { longText, objectId, shortText } from "../objects/fields.ts";
import {
  routeFields,
  type SentRouteFields,
  type TrustedProxies,
  trustedProxiesSchema,
} from "../objects/route.ts";

/** A route as nodes get it. */
export interface SiteRoute extends SentRouteFields {
  readonly serviceId: string;
  /**
   * The effective time to hold requests: 0 while the service should have no task. Absent in data
   * from before 0.8.0.
   */
  readonly holdMs?: number | undefined;
  /** The content of the route's secret `password`. */
  readonly htpasswd?: string | undefined;
  /** Present if the route has an allow list. Read such a route with `unlockRoute`. */
  readonly lock?: RouteLock | undefined;
}

/** The allow list of a route, and the fields that `lockRoute` has replaced. */
export interface RouteLock {
  readonly allow: readonly string[];
  readonly hasPassword: boolean;
  readonly redirect?: string | undefined;
}

/**
 * A virtual host: the routes and certificate that a node needs to serve one host name. Sent only to
 * nodes that serve routes.
 */
export interface Site {
  readonly kind: "site";
  /** The host name. */
  readonly id: string;
  /** No two have the same path. */
  readonly routes: readonly SiteRoute[];
  /** As PEM. */
  readonly certificate?: { readonly chain: string; readonly key: string } | undefined;
  /**
   * Whether the swarm has obtained the certificate. Otherwise it may come from a user's secrets.
   */
  readonly isIssued?: boolean | undefined;
  /**
   * The thumbprint of the swarm's ACME account, used to respond to `http-01` challenges. The same
   * in all sites.
   */
  readonly thumbprint?: string | undefined;
  /**
   * Whether the swarm orders no certificate for the name, so that its challenges belong to the
   * service.
   */
  readonly passesChallenges?: boolean | undefined;
  /** The swarm's trusted proxies; the same in all sites. */
  readonly proxies?: TrustedProxies | undefined;
}

const lockSchema = record<RouteLock>({
  allow: list(shortText, LIST_ITEMS_MAX),
  hasPassword: flag,
  redirect: optional(shortText),
});

export const siteSchema: Schema<Site> = record<Site>({
  kind: oneOf(["site"]),
  id: shortText,
  routes: list(
    record<SiteRoute>({
      ...routeFields,
      serviceId: objectId,
      htpasswd: optional(longText),
      lock: optional(lockSchema),
    }),
    LIST_ITEMS_MAX,
  ),
  certificate: optional(record({ chain: longText, key: longText })),
  isIssued: optional(flag),
  thumbprint: optional(shortText),
  proxies: optional(trustedProxiesSchema),
  passesChallenges: optional(flag),
});

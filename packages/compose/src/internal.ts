/**
 * For `swarm-node` only. Any release may change it.
 * @packageDocumentation
 */
export { describeRemark } from "./traefik/override.ts";
export type { Remark } from "./traefik/settings.ts";
export { type TraefikOverride, translateTraefik } from "./traefik/translate.ts";

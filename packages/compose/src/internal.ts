/**
 * For `swarm-node` only. Any release may change it.
 * @packageDocumentation
 */
export { describeRemark } from "./traefik/override.ts";
export { translateTraefik } from "./traefik/translate.ts";

/**
 * For `swarm-node` only. Any release may change it.
 * @packageDocumentation
 */
export { type Deployment, repeatWhileDown } from "./deployment.ts";

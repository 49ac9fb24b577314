/**
 * For `swarm-node` only. Any release may change it.
 * @packageDocumentation
 */
export { type Deployment, repeatWhileDown } from "./deployment.ts";
export { archiveEntryOf, archiveOf, listFolder } from "./artifacts/archive.ts";

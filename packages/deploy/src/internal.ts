/**
 * For `swarm-node` only. Any release may change it.
 * @packageDocumentation
 */
export { type Deployment, repeatWhileDown } from "./deployment.ts";
export { archiveEntryOf, streamArchive, listFolder } from "./artifacts/archive.ts";
export { recordSecretFile } from "./secret-files/record.ts";

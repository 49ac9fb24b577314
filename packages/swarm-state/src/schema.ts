/**
 * The schemas of the objects in a swarm's state, and functions to define more. A schema checks
 * untrusted values and names the invalid field in its error.
 * @packageDocumentation
 */
export {
  list,
  optional,
  record,
  textMap,
  variants,
  type Variants,
} from "./helpers/schema/composites.ts";
export { flag, integer, matching, number, oneOf, text } from "./helpers/schema/scalars.ts";
export { type Fields, type NewContent, type Schema, ShapeError } from "./helpers/schema/schema.ts";
export { artifactSchema, blobReferenceSchema, digestSchema } from "./swarm/objects/artifact.ts";
export { issuerSchema } from "./swarm/objects/authority.ts";
export { clusterSchema, clusterSpecSchema } from "./swarm/objects/cluster.ts";
export { configSchema, fileContentSchema, secretSchema } from "./swarm/objects/file-content.ts";
export { networkSchema, networkSpecSchema } from "./swarm/objects/network.ts";
export { nodeDescriptionSchema, nodeSchema, nodeSpecSchema } from "./swarm/objects/node.ts";
export { jobRunSchema } from "./swarm/objects/schedule.ts";
export { serviceSchema, serviceSpecSchema } from "./swarm/objects/service.ts";
export { stackServiceSchema } from "./swarm/objects/revision.ts";
export { deploymentSchema } from "./swarm/objects/stack.ts";
export { taskSchema, taskStatusSchema } from "./swarm/objects/task.ts";
export { dependencySchema } from "./swarm/session/dependencies.ts";
export { trustSchema } from "./swarm/session/trust.ts";
export { attachedContainerSchema, attachmentSchema } from "./swarm/objects/attachment.ts";
export { actionSchema } from "./swarm/store/codec/entry.ts";
export { callerSchema, userSchema } from "./swarm/objects/user.ts";
export { volumeSchema } from "./swarm/objects/volume.ts";

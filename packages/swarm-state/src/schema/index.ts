/**
 * The schemas of the objects in a swarm's state, and functions to define more. A schema checks
 * untrusted values and names the invalid field in its error.
 * @packageDocumentation
 */
export { list, optional, record, textMap, variants, type Variants } from "./composites.ts";
export { flag, integer, matching, number, oneOf, text } from "./scalars.ts";
export { type Fields, type NewContent, type Schema, ShapeError } from "./schema.ts";
export { artifactSchema, blobReferenceSchema, digestSchema } from "../objects/artifact.ts";
export { issuerSchema } from "../objects/authority.ts";
export { clusterSchema, clusterSpecSchema } from "../objects/cluster.ts";
export { configSchema, fileContentSchema, secretSchema } from "../objects/file-content.ts";
export { networkSchema, networkSpecSchema } from "../objects/network.ts";
export { nodeDescriptionSchema, nodeSchema, nodeSpecSchema } from "../objects/node.ts";
export { jobRunSchema } from "../objects/schedule.ts";
export { serviceSchema, serviceSpecSchema } from "../objects/service.ts";
export { stackServiceSchema } from "../objects/revision.ts";
export { deploymentSchema } from "../objects/stack.ts";
export { taskSchema, taskStatusSchema } from "../objects/task.ts";
export { dependencySchema } from "../session/dependencies.ts";
export { trustSchema } from "../session/trust.ts";
export { attachedContainerSchema, attachmentSchema } from "../objects/attachment.ts";
export { actionSchema } from "../codec/entry.ts";
export { callerSchema, userSchema } from "../objects/user.ts";
export { volumeSchema } from "../objects/volume.ts";

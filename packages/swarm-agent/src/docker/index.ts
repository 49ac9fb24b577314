export { createDockerExecutor, type DockerExecutor } from "./executor.ts";

export type { TaskNetwork, TaskNetworks } from "../task-networks.ts";
export type { DockerExecutorOptions } from "./options.ts";
export type {
  AttachmentOptions,
  AttachmentStore,
  ContainerAttachments,
  PreparedEndpoint,
  WantedEndpoint,
} from "./attachments/types.ts";

export { createProcessExecutor } from "./executor.ts";

export type { TaskNetwork, TaskNetworks } from "../task-networks.ts";
export type { ProcessExecutorOptions } from "./options.ts";

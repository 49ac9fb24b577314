export { type AbandonedProcesses, endAbandonedProcesses, findAbandonedNodes } from "./abandoned.ts";
export { createProcessExecutor } from "./executor.ts";

export type { TaskNetwork, TaskNetworks } from "../task-networks.ts";
export type { ProcessExecutorOptions } from "./options.ts";

/**
 * Ends the tasks of a node whose data directory is lost. Only for `@waggle/node`. It is apart from
 * `/internal`, because it loads both executors.
 * @packageDocumentation
 */
export { endAbandonedContainers } from "./docker/abandoned.ts";
export { endAbandonedProcesses, findAbandonedNodes } from "./process/abandoned.ts";

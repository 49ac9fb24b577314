/**
 * The client side of `swarm-node machine`. It prints nothing itself.
 * @packageDocumentation
 */
export { addMachine, type AddOptions } from "./add.ts";
export type { Release } from "./install/installer.ts";
export { runAsOwner } from "./install/remote-shell.ts";
export { listMachines, type MachineRow } from "./list.ts";
export { removeLostMachine, removeMachine } from "./remove.ts";
export type { Session } from "./session.ts";
export {
  HOLD_FILE,
  type HoldChange,
  parseHold,
  LINE_MARK,
  type SetupRequest,
  type SetupResult,
  wasRemoved,
} from "./setup-messages.ts";
export { awaitEncryption } from "./encryption.ts";
export { addressIn } from "./swarm/inventory.ts";
export { updateMachines } from "./update.ts";
export { rollBackMachines } from "./rollback.ts";

/**
 * For `@waggle/machines` and `swarm-node` only. Any release may change it. It is apart from
 * `/internal`, because local commands start faster without SSH and TLS.
 * @packageDocumentation
 */
export { SSH_LABEL, sshAddressOf } from "./contexts/sync-managers.ts";
export { SSH_TIMEOUT_MS } from "./contexts/limits.ts";
export { createRemoteClient, NoMachineError } from "./contexts/managers.ts";
export { Ssh, withSwarmNode } from "./contexts/ssh.ts";
export { explainTlsFailure, TlsMachine } from "./contexts/tls-machine.ts";
export { type Machine, MachineFailure } from "./contexts/tunnel.ts";
export { loadMachines, withMachines, withManagers } from "./contexts/with-machines.ts";

import { MachineFailure } from "@waggle/client/internal/machines";
import type { RemoteShell } from "./remote-shell.ts";

/**
 * Tests whether SELinux denies executable memory, as Debian's policy does by default. Fedora's
 * allows executable memory.
 */
const FORBIDS_NODE = `PATH=$PATH:/usr/sbin; [ "$(getenforce)" = Enforcing ] && getsebool allow_execmem | grep -q 'off$'`;

/**
 * Explains a crash of Node, if SELinux denies it the memory for compiled code. Node itself prints
 * only its stack.
 */
export async function seLinuxFailure(login: RemoteShell): Promise<MachineFailure | undefined> {
  const message =
    "its policy of SELinux forbids executable memory, which Node needs. The node was not changed. To allow that for" +
    " unconfined programs, run there: sudo setsebool -P allow_execmem on";
  return login.run(FORBIDS_NODE).then(
    () => new MachineFailure(login.ssh.address, message),
    () => undefined,
  );
}

import type { OwnUser } from "../own-users.ts";
import type { PrivateFolderOptions } from "./private-folder.ts";

/** The options of `createProcessMounts`. */
export interface ProcessMountsOptions extends PrivateFolderOptions {
  /** Whether the node can create mount namespaces. */
  readonly mayMount: boolean;
  /** The task's own host name, for its `/etc/hosts`. Needs `mayMount`. Default: none. */
  readonly hostname?: string;
  /** The user of the task's service, if the task runs as that. */
  readonly ownUser?: OwnUser | undefined;
  /** Where to find `nsenter`, `unshare` and `mount`, in the format of `PATH`. */
  readonly path: string;
}

import type { PrivateFolderOptions } from "./private-folder.ts";

/** The options of `createProcessMounts`. */
export interface ProcessMountsOptions extends PrivateFolderOptions {
  /** Whether the node can create mount namespaces. */
  readonly mayMount: boolean;
  /** The task's own host name, for its `/etc/hosts`. Needs `mayMount`. Default: none. */
  readonly hostname?: string;
  /** Where to find `nsenter`, `unshare` and `mount`, in the format of `PATH`. */
  readonly path: string;
}

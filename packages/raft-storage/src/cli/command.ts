import type { KeyProvider } from "../file/keys/provider.ts";
import type { Vfs } from "../file/vfs/vfs.ts";

/** Input, output and file system of the program. */
export interface RaftLogDependencies {
  readonly vfs: Vfs;
  readonly out: (line: string) => void;
  readonly err: (line: string) => void;
}

/** Validated arguments. */
export interface RaftLogArguments {
  readonly directory: string;
  readonly from: number;
  readonly to: number;
  readonly json: boolean;
  readonly after: string | undefined;
  /** Decrypts the log; undefined if no key file was given. */
  readonly provider: KeyProvider | undefined;
  readonly yes: boolean;
}

/** Invalid command-line arguments. The message is shown to the user. */
export class UsageError extends Error {
  override readonly name = "UsageError";
}

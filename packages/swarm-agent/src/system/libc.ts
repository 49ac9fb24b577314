// The Linux system calls that Node.js lacks. The first call loads `node:ffi`, and prints a warning.
import type { dlopen } from "node:ffi";
import { getSystemErrorMessage, getSystemErrorName } from "node:util";

/** Makes a call resolve its path as `open` would. */
export const AT_FDCWD = -100;

const SIGNATURES = {
  __errno_location: { arguments: [], return: "pointer" },
  close: { arguments: ["i32"], return: "i32" },
  fanotify_init: { arguments: ["u32", "u32"], return: "i32" },
  fanotify_mark: { arguments: ["i32", "u32", "u64", "i32", "string"], return: "i32" },
  getxattr: { arguments: ["string", "buffer", "buffer", "u64"], return: "i64" },
  listxattr: { arguments: ["string", "buffer", "u64"], return: "i64" },
  open_by_handle_at: { arguments: ["i32", "buffer", "i32"], return: "i32" },
  setxattr: { arguments: ["string", "buffer", "buffer", "u64", "i32"], return: "i32" },
  syncfs: { arguments: ["i32"], return: "i32" },
  utimensat: { arguments: ["i32", "string", "buffer", "i32"], return: "i32" },
} as const;

type Functions = ReturnType<typeof dlopen<typeof SIGNATURES>>["functions"];

interface Libc {
  readonly functions: Functions;
  readonly errno: () => number;
}

let loaded: Libc | undefined;

/** The C library of this process, for this thread. */
export function loadLibc(): Libc {
  if (loaded === undefined) {
    const ffi = process.getBuiltinModule("node:ffi");
    const { functions } = ffi.dlopen(null, SIGNATURES);
    const location = functions.__errno_location();
    loaded = { functions: { ...functions }, errno: () => ffi.getInt32(location) };
  }
  return loaded;
}

/** Makes a system call, and returns its result. Throws errors with a `code`, as `node:fs` does. */
export function systemCall<Name extends keyof Functions>(
  syscall: Name,
  ...args: Parameters<Functions[Name]>
): number {
  const libc = loadLibc();
  const call = libc.functions[syscall] as (...args: unknown[]) => number | bigint;
  const result = Number(call(...args));
  if (result >= 0) return result;
  const errno = -libc.errno();
  const code = getSystemErrorName(errno);
  const error = new Error(`${code}: ${getSystemErrorMessage(errno)}, ${syscall}`);
  throw Object.assign(error, { code, errno, syscall });
}

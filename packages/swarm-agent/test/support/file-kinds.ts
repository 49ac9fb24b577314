import { execFileSync } from "node:child_process";

export const ATTRIBUTES = String.raw`
import os, struct
acl = struct.pack("<I", 2) + b"".join(struct.pack("<HHI", *e) for e in [(1, 7, 2**32 - 1), (2, 7, 33), (4, 0, 2**32 - 1), (16, 7, 2**32 - 1), (32, 0, 2**32 - 1)])
for folder in (".", "uploads"):
  for kind in ("access", "default"): os.setxattr(folder, "system.posix_acl_" + kind, acl)
os.setxattr("orders", "user.a=b", b"\xff\0\n")
os.setxattr("program", "security.capability", struct.pack("<5I", 0x2000001, 1024, 0, 0, 0))
for name in (b"\xff\xfe", b"\xff" * 200, "ü".encode() * 99, b"new\nline", b"-rf", b"back\\n"): open(name, "w").close()
os.symlink(b"../\xff", b"odd")`;
/**
 * A script that makes each kind of file. Its arguments are `ATTRIBUTES`, and the size of a sparse
 * file.
 */
export const FILL = `mkdir uploads; echo 1 >uploads/plain; echo 42 >orders; ln orders hard; ln -s ../../files storage; ln -s /etc etc
  mkfifo pipe; mknod null c 1 3; touch program; truncate -s "$1" sparse; echo x | dd of=sparse bs=1M seek=90 conv=notrunc status=none
  chown -hR 3000000:1000 .; chmod 4755 program; python3 -c "$0"`;
/** A Python program that prints all attributes of all files. */
export const SHOW = String.raw`
import os
for name in sorted([b"."] + [os.path.join(folder, name) for folder, a, b in os.walk(b".") for name in a + b]):
  s = os.lstat(name)
  values = [(key, os.getxattr(name, key, follow_symlinks=False)) for key in sorted(os.listxattr(name, follow_symlinks=False))]
  print(name, s.st_mode, s.st_uid, s.st_gid, s.st_nlink, s.st_rdev, s.st_mtime_ns, s.st_blocks < 999, os.path.islink(name) and os.readlink(name), values)`;

export const run = (cwd: string, ...[program = "", ...rest]: string[]): string =>
  execFileSync(program, rest, { cwd, encoding: "utf8" });

// Identity files from before 0.2.0 have no checksum. Fixture: state-5.
import { join } from "node:path";
import { IDENTITY_FILE, writeIdentity } from "../base/identity/identity-file.ts";
import type { Identity } from "../base/identity/identity.ts";
import type { Disk } from "../base/platform.ts";

/** Adds a checksum to an identity file that lacks it. Never rejects: the file works without one. */
export async function addChecksum(
  disk: Disk,
  directory: string,
  identity: Identity,
): Promise<void> {
  try {
    const text = await disk.read(join(directory, IDENTITY_FILE));
    if (!text.includes('"checksum"')) await writeIdentity(disk, directory, identity);
  } catch {
    // The next write of the identity adds the checksum.
  }
}

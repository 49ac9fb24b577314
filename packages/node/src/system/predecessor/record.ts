import { constants } from "node:fs";
import { open, readFile, rename, rm, writeFile } from "node:fs/promises";
import { basename, dirname, join, resolve } from "node:path";
import { isObjectId } from "@waggle/swarm-state/internal";
import * as z from "zod";

const id = z.string().refine(isObjectId);
const tenantSchema = z.object({
  nodeId: id,
  /** The file system of the data directory. */
  device: z.number().optional(),
  taskIds: z.array(id),
});
const recordSchema = z.object({ directory: z.string(), tenants: z.array(tenantSchema) });

/** A node that has used the data directory, and may have left something on this machine. */
export type DataDirectoryOwner = z.output<typeof tenantSchema>;

/**
 * The record's path. It is beside the data directory, so that it survives the directory's removal
 * and a reboot. It contains no secret.
 */
function pathOf(dataDirectory: string): string {
  const directory = resolve(dataDirectory);
  return join(dirname(directory), `.${basename(directory).replace(/^\./, "")}.nodes`);
}

/**
 * Reads the nodes that have used the directory. Ignores a record that is damaged, belongs to
 * another user, or was copied from another path.
 */
export async function readTenants(dataDirectory: string): Promise<readonly DataDirectoryOwner[]> {
  try {
    const { O_RDONLY, O_NOFOLLOW, O_NONBLOCK } = constants;
    await using file = await open(pathOf(dataDirectory), O_RDONLY | O_NOFOLLOW | O_NONBLOCK);
    if ((await file.stat()).uid !== process.getuid?.()) return [];
    const { directory, tenants } = recordSchema.parse(JSON.parse(await file.readFile("utf8")));
    return directory === resolve(dataDirectory) ? tenants : [];
  } catch {
    return [];
  }
}

/** Writes the record, or removes it if there are no tenants. */
export async function writeTenants(
  dataDirectory: string,
  tenants: readonly DataDirectoryOwner[],
): Promise<void> {
  const path = pathOf(dataDirectory);
  const temporary = `${path}.new`;
  await rm(temporary, { force: true });
  if (tenants.length === 0) return rm(path, { force: true });
  const text = JSON.stringify({ directory: resolve(dataDirectory), tenants });
  // Others may be able to write to this folder, so never open a file that exists.
  await writeFile(temporary, text, { flag: "wx", mode: 0o600, flush: true });
  await rename(temporary, path);
}

/**
 * If the data directory was moved, removes its node from the record of the earlier path. It is no
 * predecessor there.
 */
export async function forgetAtEarlierPath(dataDirectory: string, nodeId: string): Promise<void> {
  const file = join(dataDirectory, "last-path");
  const earlier = await readFile(file, "utf8").catch(() => "");
  if (earlier === resolve(dataDirectory)) return;
  await writeFile(file, resolve(dataDirectory));
  const tenants = earlier === "" ? [] : await readTenants(earlier);
  const others = tenants.filter((tenant) => tenant.nodeId !== nodeId);
  if (others.length < tenants.length) await writeTenants(earlier, others);
}

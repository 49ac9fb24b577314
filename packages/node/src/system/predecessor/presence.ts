import { readFile, rm, stat, writeFile } from "node:fs/promises";
import { createServer } from "node:net";
import { isServed } from "../socket-path.ts";

/** A socket in Linux's abstract namespace. It disappears with its process. */
function socketOf(nodeId: string): string {
  return `\0waggle-member-${nodeId}`;
}

/** Shows other nodes of this machine that this one runs, wherever its data directory is, until `signal` is aborted. */
export function showRunning(nodeId: string, signal: AbortSignal): void {
  if (process.platform !== "linux") return;
  createServer((connection) => connection.destroy())
    .on("error", () => undefined)
    .listen({ path: socketOf(nodeId), signal })
    .unref();
}

export async function isRunning(nodeId: string): Promise<boolean> {
  return process.platform === "linux" && isServed(socketOf(nodeId));
}

/** Overlay networks belong to a network namespace, and end with a reboot, as the files in `/run` do. */
async function overlayFile(): Promise<string> {
  return `/run/waggle-overlay-${(await stat("/proc/self/ns/net")).ino}`;
}

/** Records that the bridges and rules of this machine now belong to this node. */
export async function takeOverlay(nodeId: string): Promise<void> {
  await writeFile(await overlayFile(), nodeId);
}

/** Calls `remove` if the overlay networks still belong to this node. Returns false if that does. */
export async function releaseOverlay(
  nodeId: string,
  remove: () => Promise<boolean>,
): Promise<boolean> {
  const file = await overlayFile().catch(() => "");
  if ((await readFile(file, "utf8").catch(() => "")) !== nodeId) return true;
  if (!(await remove())) return false;
  await rm(file, { force: true });
  return true;
}

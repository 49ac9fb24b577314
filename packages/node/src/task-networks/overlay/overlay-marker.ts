import { join } from "node:path";
import type { NodeContext } from "../../base/context.ts";
import { messageOf } from "../../base/errors.ts";

type Context = Pick<NodeContext, "dataDirectory" | "platform" | "logger">;

/**
 * An empty file that says that the overlay networks of this machine belong to this node. Without
 * it, they may belong to another node of the machine that is restarting.
 */
export const OVERLAY_MARKER_FILE = "has-overlay";

export function hasMarker({ dataDirectory, platform }: Context): Promise<boolean> {
  return platform.disk.read(join(dataDirectory, OVERLAY_MARKER_FILE)).then(
    () => true,
    () => false,
  );
}

/**
 * Creates or deletes the marker. Never rejects: a full disk must not keep the node from starting or
 * stopping.
 */
export async function setMarker(context: Context, exists: boolean): Promise<void> {
  const { disk } = context.platform;
  const file = join(context.dataDirectory, OVERLAY_MARKER_FILE);
  try {
    if (exists === (await hasMarker(context))) return;
    await (exists ? disk.replace(file, "") : disk.remove(file));
  } catch (error) {
    context.logger.warn("could not change a file of the node", { error: messageOf(error) });
  }
}

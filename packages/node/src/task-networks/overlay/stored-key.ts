import { join } from "node:path";
import type { HostNetworkOptions } from "@waggle/host-network";
import * as z from "zod";
import type { NodeContext } from "../../base/context.ts";
import { codeOf, messageOf } from "../../base/errors.ts";

type Context = Pick<NodeContext, "dataDirectory" | "platform" | "logger">;

/**
 * The file that persists the WireGuard key. Other nodes learn a new key only from the managers, so
 * a reboot without managers needs the old one.
 */
export const WIREGUARD_KEY_FILE = "wireguard-key.json";

const FORMAT = { format: "waggle-wireguard-key", version: 1 } as const;
const fileSchema = z.object({
  format: z.literal(FORMAT.format),
  version: z.literal(FORMAT.version),
  key: z.string().regex(/^[\dA-Za-z+/]{42}[AEIMQUYcgkosw048]=$/),
});

/** The options that keep the key on disk. Without `storesKey`, deletes it there. Never rejects. */
export async function storedKeyOptions(
  context: Context & { readonly storesKey: boolean },
): Promise<Pick<HostNetworkOptions, "wireGuardKey" | "onWireGuardKey">> {
  if (!context.storesKey) {
    await deleteStoredKey(context);
    return {};
  }
  const { disk } = context.platform;
  const file = join(context.dataDirectory, WIREGUARD_KEY_FILE);
  const stored = await disk
    .read(file, 1_024)
    .then((text) => fileSchema.parse(JSON.parse(text)).key)
    .catch((error: unknown) => {
      if (codeOf(error) !== "ENOENT") context.logger.warn("ignored a damaged file", { file });
      return undefined;
    });
  return {
    wireGuardKey: stored,
    onWireGuardKey: (key) => {
      if (key !== stored) {
        disk.replace(file, JSON.stringify({ ...FORMAT, key })).catch(warnIn(context));
      }
    },
  };
}

/** Deletes the stored WireGuard key. Never rejects. */
export function deleteStoredKey(context: Context): Promise<void> {
  const file = join(context.dataDirectory, WIREGUARD_KEY_FILE);
  return context.platform.disk.remove(file).catch(warnIn(context));
}

function warnIn({ logger }: Context): (error: unknown) => void {
  return (error) =>
    logger.warn("could not change the stored WireGuard key", { error: messageOf(error) });
}

import { HALF_CLOSED_SECONDS } from "../limits.ts";
import type { HostSystem } from "../system.ts";

/**
 * How long the kernel remembers an idle TCP connection that one side has closed. Its default is a
 * minute.
 */
export const HALF_CLOSED_SETTING = "net/netfilter/nf_conntrack_tcp_timeout_close_wait";

/**
 * Lets a client that has closed its side wait for a slow response. When the kernel has forgotten
 * the connection, it no longer translates that response. The setting stays when the networks are
 * removed. A higher value is kept.
 */
export async function keepHalfClosed(system: HostSystem): Promise<void> {
  const seconds = await system.readSetting(HALF_CLOSED_SETTING);
  if (seconds === undefined || Number(seconds) >= HALF_CLOSED_SECONDS) return;
  // A failure must not keep the networks from being set up.
  await system
    .writeSetting(HALF_CLOSED_SETTING, String(HALF_CLOSED_SECONDS))
    .catch(() => undefined);
}

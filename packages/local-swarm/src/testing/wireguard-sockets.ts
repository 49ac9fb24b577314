import { rm } from "node:fs/promises";
import type { Host } from "@waggle/test-hosts";

/**
 * Removes the socket files of `wireguard-go`. Call it before closing the hosts, which kills that
 * program and would leave the files on this machine.
 */
export async function removeWireGuardSockets(hosts: readonly Host[]): Promise<void> {
  for (const host of hosts) {
    const devices = (await host.run(["ip", "-brief", "link"])).match(/^wgle-\w+/gm) ?? [];
    for (const device of devices) await rm(`/var/run/wireguard/${device}.sock`, { force: true });
  }
}

import type { Host } from "@waggle/test-hosts";

/** Lets the host send only this many Mbit/s. */
export async function limitUplink(host: Host, megabits: number): Promise<void> {
  const filter = ["tbf", "rate", `${megabits}mbit`, "burst", "32kb", "latency", "100ms"];
  await host.run(["tc", "qdisc", "add", "dev", "eth0", "root", ...filter]);
}

/** All that the network cards of these hosts have sent. */
export async function sentBytes(hosts: readonly Host[]): Promise<number> {
  let bytes = 0;
  for (const host of hosts) {
    const text = await host.run(["ip", "-s", "-j", "link", "show", "eth0"]);
    bytes += (JSON.parse(text) as [{ stats64: { tx: { bytes: number } } }])[0].stats64.tx.bytes;
  }
  return bytes;
}

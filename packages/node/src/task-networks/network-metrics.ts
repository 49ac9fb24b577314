import { readFileSync } from "node:fs";
import type { HostNetwork } from "@waggle/host-network";
import type { NetworkUpdate } from "@waggle/swarm-agent";
import { counter, type MetricFamily, gauge, type MetricSample } from "../base/metrics-registry.ts";

/** Columns of /proc/net/dev after the name of a device. */
const COLUMNS = { received: 0, sent: 8 } as const;

/** Metrics of the overlay networks and published ports of this node. */
export class NetworkMetrics {
  readonly families: readonly MetricFamily[];
  /** Changes that the kernel or a check refused. */
  failures = 0;
  readonly #host: Pick<HostNetwork, "problems" | "bridgeOf">;
  /** By the keys of `NetworkUpdate.removed`. */
  readonly #networks = new Map<string, { readonly id: string; readonly name: string }>();
  readonly #ports = new Map<string, number>();

  constructor(host: Pick<HostNetwork, "problems" | "bridgeOf">) {
    this.#host = host;
    this.families = [
      gauge("ingress_ports", "Published ports that this node should serve", () =>
        [...this.#ports.values()].reduce((sum, count) => sum + count, 0),
      ),
      gauge(
        "ingress_port_conflicts",
        "Published ports that another program on this node uses",
        () => host.problems.length,
      ),
      counter(
        "network_change_failures_total",
        "Changes of networks that failed and are repeated",
        () => this.failures,
      ),
      counter(
        "network_received_bytes_total",
        "Bytes that this node received from a network, to forward or for itself",
        () => this.#bytes("received"),
      ),
      counter(
        "network_sent_bytes_total",
        "Bytes that this node sent or forwarded into a network",
        () => this.#bytes("sent"),
      ),
    ];
  }

  update({ complete, changed, removed }: NetworkUpdate): void {
    for (const known of [this.#networks, this.#ports]) {
      if (complete) known.clear();
      for (const key of removed) known.delete(key);
    }
    for (const item of changed) {
      const key = `${item.kind}/${item.id}`;
      if (item.kind === "network") this.#networks.set(key, { id: item.id, name: item.spec.name });
      if (item.kind === "endpoint") this.#ports.set(key, item.ports.length);
    }
  }

  #bytes(direction: keyof typeof COLUMNS): MetricSample[] {
    const devices = readDevices();
    // A removed network may still be here when a new one gets its name.
    const byName = new Map([...this.#networks.values()].map(({ id, name }) => [name, id]));
    return [...byName].flatMap(([network, id]) => {
      const value = devices.get(this.#host.bridgeOf(id)?.bridge ?? "")?.[COLUMNS[direction]];
      return value === undefined ? [] : [{ labels: { network }, value: Number(value) }];
    });
  }
}

/**
 * Reads the kernel's counters by device name. A synchronous read is safe, because `/proc` involves
 * no disk.
 */
function readDevices(): Map<string, string[]> {
  const lines = readFileSync("/proc/net/dev", "latin1").split("\n");
  return new Map(
    lines.map((line) => {
      const [name = "", ...columns] = line.trim().split(/[: ]+/);
      return [name, columns];
    }),
  );
}

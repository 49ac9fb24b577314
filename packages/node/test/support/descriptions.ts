import type { NodeDescription } from "@waggle/swarm-state";

/** The description of a node from 0.21.0 to 0.30.0, whose program reports this version. */
export function descriptionWith(
  version: string | undefined,
  features = ["ingress-growth"],
): NodeDescription {
  return {
    hostname: "old",
    platform: { os: "linux", architecture: "x86_64" },
    resources: { nanoCpus: 1e9, memoryBytes: 1e9 },
    engine: { version: "", labels: {}, executors: ["process"], features },
    address: "10.0.0.2:2377",
    version,
  };
}

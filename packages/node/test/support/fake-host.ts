import type { Host } from "../../src/base/addresses.ts";

/** A machine with two networks, loopback, a container bridge, and a resolver with three names. */
export function createFakeHost(changes: Partial<Host> = {}): Host {
  const names: Record<string, string[]> = {
    here: ["10.0.0.1"],
    elsewhere: ["203.0.113.9"],
    localhost: ["127.0.0.1"],
  };
  return {
    addresses: () => [
      { interfaceName: "lo", address: "127.0.0.1" },
      { interfaceName: "lo", address: "::1" },
      { interfaceName: "eth0", address: "10.0.0.1" },
      { interfaceName: "eth0", address: "fe80::1" },
      { interfaceName: "eth1", address: "192.168.0.1" },
      { interfaceName: "eth1", address: "192.168.0.2" },
      { interfaceName: "eth2", address: "fd00::1" },
      { interfaceName: "docker0", address: "172.17.0.1" },
    ],
    lookUp: (name) => Promise.resolve(names[name] ?? []),
    sourceTowards: (target) => Promise.resolve(target.startsWith("127.") ? target : "10.0.0.1"),
    ...changes,
  };
}

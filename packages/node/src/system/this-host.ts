import { createSocket } from "node:dgram";
import dns from "node:dns/promises";
import { isIP } from "node:net";
import { networkInterfaces } from "node:os";
import type { Host } from "../base/addresses.ts";

export const thisHost: Host = {
  addresses: () =>
    Object.entries(networkInterfaces()).flatMap(([interfaceName, found = []]) =>
      found.map(({ address }) => ({ interfaceName, address })),
    ),
  lookUp: async (name) => {
    const found = await dns.lookup(name, { all: true }).catch(() => []);
    return found.map(({ address }) => address);
  },
  sourceTowards: (target) =>
    new Promise((resolve) => {
      const socket = createSocket(isIP(target) === 6 ? "udp6" : "udp4");
      const finish = (address: string | undefined): void => {
        socket.close();
        resolve(address);
      };
      socket.once("error", () => finish(undefined));
      // Connecting a UDP socket only selects the route.
      socket.once("connect", () => finish(socket.address().address)).connect(9, target);
    }),
};

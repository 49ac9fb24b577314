import { BlockList, isIPv6 } from "node:net";
import type { Address } from "../address.ts";
import { TransportError } from "../errors.ts";

const LOOPBACK = new BlockList();
LOOPBACK.addSubnet("127.0.0.0", 8);
LOOPBACK.addAddress("::1", "ipv6");

/** Keeps plain text on this machine. @throws TransportError `invalid-argument`. */
export function requireLoopback({ host }: Address): void {
  if (host === "localhost" || LOOPBACK.check(host, isIPv6(host) ? "ipv6" : "ipv4")) return;
  throw new TransportError(
    "invalid-argument",
    `${host} is not a loopback address, and this transport neither encrypts nor authenticates: wrap it with createSealedTransport, use createTlsTransport, or set plaintext: true`,
  );
}

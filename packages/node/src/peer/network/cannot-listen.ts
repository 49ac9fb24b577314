import { type Address, formatAddress, listenAndBind } from "@waggle/transport";
import { codeOf, messageOf, NodeError } from "../../base/errors.ts";
import type { NetworkPort } from "../../base/platform.ts";

/**
 * Checks at the start of a node whether it will be able to listen on the address when it is in a
 * swarm.
 * @throws NodeError `unavailable`
 */
export async function assertCanListen(network: NetworkPort, address: Address): Promise<void> {
  const { plain: transport } = network.createTransports({});
  try {
    await listenAndBind(transport, {
      address,
      onConnection: (connection) => connection.destroy(),
      onDatagram: () => undefined,
    });
  } catch (cause) {
    throw cannotListen(address, cause);
  } finally {
    await transport.close();
  }
}

/** Explains why the port cannot be opened. */
export function cannotListen(address: Address, cause: unknown): NodeError {
  return new NodeError(
    "unavailable",
    `cannot listen on ${formatAddress(address)}: ${whyNot(address, cause)}`,
    { cause },
  );
}

function whyNot({ host, port }: Address, cause: unknown): string {
  switch (codeOf(cause instanceof Error ? cause.cause : undefined)) {
    case "EADDRINUSE":
      return `port ${port} is in use. Choose another --listen-addr, or stop the program that uses it.`;
    case "EADDRNOTAVAIL":
      return `this machine has no address ${host}. Choose another --listen-addr.`;
    case "EACCES":
      return `no permission for port ${port}. Choose another --listen-addr.`;
    default:
      return `${messageOf(cause)}. Choose another --listen-addr.`;
  }
}

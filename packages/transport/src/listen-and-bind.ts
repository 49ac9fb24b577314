import type { Address } from "./address.ts";
import { isTransportError } from "./errors.ts";
import { LISTEN_AND_BIND_ATTEMPTS_MAX } from "./limits.ts";
import type {
  BindOptions,
  DatagramSocket,
  Listener,
  ListenOptions,
  Transport,
} from "./transport.ts";

/** Options of {@link listenAndBind}: those of `listen` and `bind`, for one address. */
export interface ListenAndBindOptions extends ListenOptions, BindOptions {
  readonly address: Address;
}

/** A stream listener and a datagram socket on the same port. */
export interface BoundPort {
  readonly listener: Listener;
  readonly socket: DatagramSocket;
}

/**
 * Listens for streams and binds datagrams on the same port, with any transport. With port 0, it
 * retries if the chosen port is free for only one of them. With a fixed port, that is
 * `address-in-use`, and nothing stays open.
 * @throws TransportError like `listen` and `bind`.
 */
export async function listenAndBind(
  transport: Pick<Transport, "listen" | "bind">,
  options: ListenAndBindOptions,
): Promise<BoundPort> {
  for (let attempt = 1; ; attempt++) {
    const listener = await transport.listen(options);
    try {
      const socket = await transport.bind({ ...options, address: listener.address });
      return { listener, socket };
    } catch (error) {
      await listener.close();
      const again =
        isTransportError(error) &&
        error.code === "address-in-use" &&
        options.address.port === 0 &&
        attempt < LISTEN_AND_BIND_ATTEMPTS_MAX;
      if (!again) throw error;
    }
  }
}

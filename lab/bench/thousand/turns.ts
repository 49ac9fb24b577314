import { setImmediate } from "node:timers/promises";
import type { HostNetwork } from "@waggle/host-network";
import type { Platform } from "@waggle/node";

/** A frame of this size takes about a millisecond to process. Heartbeats are much smaller. */
const LARGE_FRAME_BYTES = 16_384;

let lastTurn: Promise<void> = Promise.resolve();

/**
 * Lets one caller continue in each turn of the event loop. A change of a network reaches all nodes
 * of a crowd at once. Without turns, none of them would answer a probe until all have processed it.
 */
function takeTurn(): Promise<void> {
  return (lastTurn = lastTurn.then(() => setImmediate()));
}

/** The node takes a turn for each large frame that it receives, and to compute kernel rules. */
export function takingTurns(platform: Platform, computesRules: boolean): Platform {
  const { network, hostNetwork } = platform;
  const createTransports: typeof network.createTransports = (options) => {
    const { plain, tls } = network.createTransports(options);
    const dial = tls.dial.bind(tls);
    tls.dial = async (...args) => {
      const connection = await dial(...args);
      const { frames } = connection;
      const direct = { [Symbol.asyncIterator]: frames[Symbol.asyncIterator].bind(frames) };
      frames[Symbol.asyncIterator] = () => inTurns(direct);
      return connection;
    };
    return { plain, tls };
  };
  return {
    ...platform,
    network: { ...network, createTransports },
    hostNetwork: computesRules
      ? { ...hostNetwork, open: (options) => hostNetwork.open(options).then(withTurns) }
      : hostNetwork,
  };
}

async function* inTurns(frames: AsyncIterable<Uint8Array>): AsyncIterator<Uint8Array> {
  for await (const frame of frames) {
    if (frame.length >= LARGE_FRAME_BYTES) await takeTurn();
    yield frame;
  }
}

function withTurns(host: HostNetwork): HostNetwork {
  const [apply, replaceAll] = [host.apply.bind(host), host.replaceAll.bind(host)];
  host.apply = (change) => takeTurn().then(() => apply(change));
  host.replaceAll = (state) => takeTurn().then(() => replaceAll(state));
  return host;
}

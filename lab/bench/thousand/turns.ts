import { setImmediate } from "node:timers/promises";
import type { HostNetwork } from "@waggle/host-network";
import type { Platform } from "@waggle/node";
import type { RecordFiles } from "@waggle/swarm-agent";

/** A frame or file of this size takes about a millisecond. Heartbeats are much smaller. */
const LARGE_BYTES = 16_384;

/**
 * Returns a function that lets one caller continue in each turn of the event loop. A change of a
 * network reaches all nodes of a crowd at once. Without turns, none of them would answer a probe
 * until all have processed it.
 */
function createQueue(): () => Promise<void> {
  let lastTurn: Promise<void> = Promise.resolve();
  return () => (lastTurn = lastTurn.then(() => setImmediate()));
}

// In a shared queue, a node would compute its rules only after the frames of hundreds of others.
const turnToRead = createQueue();
const turnToWrite = createQueue();
const turnToCompute = createQueue();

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
    if (frame.length >= LARGE_BYTES) await turnToRead();
    yield frame;
  }
}

/** The node takes a turn for each large file that it writes. */
export function writingInTurns(files: RecordFiles): RecordFiles {
  return {
    ...files,
    replace: async (path, text) => {
      if (text.length >= LARGE_BYTES) await turnToWrite();
      return files.replace(path, text);
    },
  };
}

function withTurns(host: HostNetwork): HostNetwork {
  const [apply, replaceAll] = [host.apply.bind(host), host.replaceAll.bind(host)];
  host.apply = (change) => turnToCompute().then(() => apply(change));
  host.replaceAll = (state) => turnToCompute().then(() => replaceAll(state));
  return host;
}

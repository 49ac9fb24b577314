import { isIP } from "node:net";
import type { RaftLogger, RaftNodeOptions } from "@waggle/raft";
import { type Kinds, type ObjectStoreOptions, StoreError } from "@waggle/swarm-state/store";
import { type Address, formatAddress, parseAddress } from "@waggle/transport";
import { PEERS_MAX } from "./limits.ts";

/** A shorter secret, in bytes, causes a warning. */
const SECRET_BYTES_ADVISED = 16;

/** Options of {@link startStore}, in addition to those of the object store. */
export interface StartStoreOptions<K extends Kinds>
  extends ObjectStoreOptions<K>, Pick<RaftNodeOptions, "metrics" | "snapshots"> {
  /** The directory for this member's data. It is created if it is missing. */
  readonly directory: string;
  /**
   * This member's name, which must select one entry of `peers`: the whole entry, its host, or the
   * first label of its host.
   */
  readonly name: string;
  /** All members as `host:port`, including this one. Give each member the same list. */
  readonly peers: readonly string[];
  /**
   * The same long random secret on all members. It authenticates and encrypts their connections.
   * Undefined is an error; the type allows it so that you can pass an environment variable.
   */
  readonly secret: string | Uint8Array | undefined;
  /**
   * The `host:port` to listen on. Default: this member's entry of `peers` if its host is an IP
   * address or `localhost`, and otherwise its port on all interfaces.
   */
  readonly listen?: string | undefined;
  /** Whether the group exists already, so that this member never founds one. Default: false. */
  readonly mustExist?: boolean | undefined;
  /** Ends the wait for the other members. It has no effect once the call has resolved. */
  readonly signal?: AbortSignal | undefined;
  /** Gets the messages of this package and of Raft. Default: this package's go to stderr. */
  readonly logger?: RaftLogger | undefined;
}

/** The options after validation. */
export interface Settings<K extends Kinds = Kinds> {
  readonly directory: string;
  readonly name: string;
  /** This member's entry of `peers`. */
  readonly address: string;
  /** Sorted, and in one spelling. */
  readonly peers: readonly string[];
  readonly secret: string | Uint8Array;
  /** The member listens on the first of these that the machine has. */
  readonly listen: readonly Address[];
  readonly mustExist: boolean;
  readonly signal: AbortSignal | undefined;
  readonly logger: RaftLogger;
  readonly raft: Pick<RaftNodeOptions, "logger" | "metrics" | "snapshots">;
  readonly objects: ObjectStoreOptions<K>;
}

// eslint-disable-next-line no-console -- a member that waits must say so, also without a logger
const print = (message: string): void => console.error(message);
const CONSOLE_LOGGER = { debug: () => undefined, info: print, warn: print, error: print };

/** @throws StoreError `misuse`. */
export function resolveOptions<K extends Kinds>(options: StartStoreOptions<K>): Settings<K> {
  if (typeof options !== "object") throw misuse("startStore needs an object with options");
  const { directory, name, peers: list, secret, listen, mustExist = false, ...rest } = options;
  const { signal, logger, metrics, snapshots, ...objects } = rest;
  checkText("directory", directory);
  checkText("name", name);
  if (typeof mustExist !== "boolean") throw misuse("mustExist must be true or false");
  const peers = parsePeers(list);
  const address = findOwnAddress(name, peers);
  const ownLogger = logger === undefined ? CONSOLE_LOGGER : checkLogger(logger);
  return {
    directory,
    name,
    address,
    peers,
    secret: checkSecret(secret, ownLogger),
    listen: listen === undefined ? defaultListen(address) : [parse("listen", listen)],
    mustExist,
    signal,
    logger: ownLogger,
    raft: { logger, metrics, snapshots },
    objects,
  };
}

/** @throws StoreError `misuse` unless the value is a string that is not empty. */
export function checkText(option: string, value: unknown): asserts value is string {
  if (typeof value !== "string" || value === "") {
    throw misuse(`${option} must be a string that is not empty`);
  }
}

export function misuse(message: string, cause?: unknown): StoreError {
  return new StoreError("misuse", message, { cause });
}

function parse(option: string, text: unknown): Address {
  try {
    const address = parseAddress(String(text).trim().toLowerCase());
    if (address.port === 0) throw new RangeError("the others cannot dial port 0");
    return address;
  } catch (cause) {
    throw misuse(`${option} must look like app-0:7100, not ${JSON.stringify(text)}`, cause);
  }
}

function parsePeers(list: unknown): readonly string[] {
  if (!Array.isArray(list) || list.length === 0 || list.length > PEERS_MAX) {
    throw misuse(`peers must be an array of 1 to ${PEERS_MAX} addresses, such as ["app-0:7100"]`);
  }
  const peers = list.map((text) => formatAddress(parse("each entry of peers", text))).sort();
  const repeated = peers.find((peer, at) => peer === peers[at + 1]);
  if (repeated !== undefined) throw misuse(`peers contains ${repeated} twice`);
  return peers;
}

function findOwnAddress(name: string, peers: readonly string[]): string {
  const [address, ...others] = peers.filter((peer) => {
    const { host } = parseAddress(peer);
    const labels = isIP(host) === 0 ? host.split(".", 1) : [];
    return [peer, host, ...labels].includes(name.toLowerCase());
  });
  if (address !== undefined && others.length === 0) return address;
  throw misuse(
    `the name ${name} must select exactly one of the peers ${peers.join(", ")}.` +
      " Use this member's host, or its whole entry",
  );
}

function checkSecret(secret: unknown, logger: RaftLogger): string | Uint8Array {
  if ((typeof secret !== "string" && !(secret instanceof Uint8Array)) || secret.length === 0) {
    throw misuse("secret is missing. Give all members the same one, as from: openssl rand -hex 32");
  }
  if (secret.length < SECRET_BYTES_ADVISED) {
    logger.warn("the secret is short, so it can be guessed. Use one from: openssl rand -hex 32");
  }
  return secret;
}

// A name may not resolve yet, or only to an address of a load balancer.
function defaultListen(address: string): readonly Address[] {
  const { host, port } = parseAddress(address);
  const hosts = isIP(host) !== 0 || host === "localhost" ? [host] : ["::", "0.0.0.0"];
  return hosts.map((each) => ({ host: each, port }));
}

function checkLogger(logger: RaftLogger): RaftLogger {
  const levels = ["debug", "info", "warn", "error"] as const;
  if (levels.every((level) => typeof logger[level] === "function")) return logger;
  throw misuse(`logger must have the methods ${levels.join(", ")}`);
}

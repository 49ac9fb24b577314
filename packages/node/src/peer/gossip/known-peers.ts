import { join } from "node:path";
import type { Member } from "@waggle/gossip-swim";
import type { Address } from "@waggle/transport";
import * as z from "zod";
import type { NodeContext } from "../../base/context.ts";
import { codeOf, messageOf } from "../../base/errors.ts";
import { KNOWN_PEERS_MAX } from "../limits.ts";
import type { GossipNetwork } from "./gossip-network.ts";

/** Time from a change of the addresses until they are written. */
const KNOWN_PEERS_WRITE_MS = 1_000;

type Context = Pick<NodeContext, "dataDirectory" | "platform" | "logger">;

export const KNOWN_PEERS_FILE = "peers.json";

const HEAD = { format: "waggle-peers", version: 1 } as const;
const fileSchema = z.object({
  format: z.literal(HEAD.format),
  version: z.literal(HEAD.version),
  peers: z
    .array(z.tuple([z.string(), z.object({ host: z.string(), port: z.int().min(1).max(65_535) })]))
    .max(KNOWN_PEERS_MAX),
});

/** Loads the stored peer addresses. A damaged file counts as empty. */
export async function openKnownPeers(context: Context): Promise<KnownPeers> {
  const file = join(context.dataDirectory, KNOWN_PEERS_FILE);
  try {
    const { peers } = fileSchema.parse(JSON.parse(await context.platform.disk.read(file)));
    return new KnownPeers(context, new Map(peers));
  } catch (error) {
    if (codeOf(error) !== "ENOENT") {
      context.logger.warn("ignored a damaged list of nodes", { file, error: messageOf(error) });
    }
    return new KnownPeers(context, new Map());
  }
}

/**
 * The stored addresses of a few other nodes. Through them, a node that starts without managers
 * finds the gossip.
 */
export class KnownPeers {
  readonly #context: Context;
  /** By node id. */
  readonly #peers: Map<string, Address>;
  /** Those of them that are not known to be alive. */
  readonly #absent: Set<string>;
  #cancelWrite: (() => void) | undefined;
  #writing: Promise<void> = Promise.resolve();

  constructor(context: Context, peers: Map<string, Address>) {
    this.#context = context;
    this.#peers = peers;
    this.#absent = new Set(peers.keys());
  }

  addresses(): readonly Address[] {
    return [...this.#peers.values()];
  }

  follow(gossip: Pick<GossipNetwork, "subscribeMembers">): void {
    gossip.subscribeMembers(({ member }) => this.#updatePeer(member));
  }

  /** Writes what has changed. Call it after gossip has stopped. */
  close(): Promise<void> {
    if (this.#cancelWrite !== undefined) this.#write();
    return this.#writing;
  }

  /**
   * Updates the list from a gossip member. Only a live node replaces an entry, so the list survives
   * a partition.
   */
  #updatePeer({ name, state, address }: Member): void {
    const known = this.#peers.get(name);
    if (state === "alive") this.#absent.delete(name);
    else if (known !== undefined) this.#absent.add(name);
    if (state !== "alive" || (known?.host === address.host && known.port === address.port)) return;
    if (known === undefined && this.#peers.size >= KNOWN_PEERS_MAX) {
      const [gone] = this.#absent;
      if (gone === undefined) return;
      this.#absent.delete(gone);
      this.#peers.delete(gone);
    }
    this.#peers.set(name, { host: address.host, port: address.port });
    this.#cancelWrite ??= this.#context.platform.clock.setTimer(KNOWN_PEERS_WRITE_MS, () =>
      this.#write(),
    );
  }

  #write(): void {
    const { dataDirectory, platform, logger } = this.#context;
    const text = JSON.stringify({ ...HEAD, peers: [...this.#peers] });
    this.#cancelWrite?.();
    this.#cancelWrite = undefined;
    this.#writing = this.#writing
      .then(() => platform.disk.replace(join(dataDirectory, KNOWN_PEERS_FILE), text))
      .catch((error: unknown) => {
        logger.warn("could not store the addresses of other nodes", { error: messageOf(error) });
      });
  }
}

import { scrypt } from "node:crypto";
import { lookup } from "node:dns/promises";
import { type Clock, type RaftCoreSettings, systemClock } from "@waggle/raft";
import { createNodeVfs, type FileStoreOptions, type Vfs } from "@waggle/raft-storage/file";
import { createTcpTransport } from "@waggle/transport/node";
import { createSealedTransport } from "@waggle/transport/sealed";
import { withHostLookup } from "./host-lookup.ts";
import { FOUNDING_DELAY_MS } from "./limits.ts";
import type { Network } from "./network.ts";

/** The machine on which a member runs. Tests and simulations replace it. */
export interface Platform {
  readonly clock: Clock;
  readonly random: () => number;
  readonly disk: Omit<FileStoreOptions, "directory"> & { readonly vfs: Vfs };
  readonly core?: Pick<RaftCoreSettings, "tickMs">;
  readonly foundingDelayMs: number;
  openNetwork(secret: string | Uint8Array): Promise<Network>;
}

export function createSystemPlatform(): Platform {
  return {
    clock: systemClock,
    random: Math.random,
    disk: { vfs: createNodeVfs() },
    foundingDelayMs: FOUNDING_DELAY_MS,
    async openNetwork(secret) {
      const keys = [{ id: "store", secret: await deriveKey(secret) }];
      const sealed = createSealedTransport(createTcpTransport(), { keys });
      return withHostLookup(sealed, systemClock, async (host) => (await lookup(host)).address);
    },
  };
}

// The secret may be a password, so guesses must be expensive. All releases need the same key.
export function deriveKey(secret: string | Uint8Array): Promise<Uint8Array> {
  return new Promise((resolve, reject) => {
    scrypt(secret, "@waggle/store/1", 32, { N: 16_384, r: 8, p: 1 }, (error, key) => {
      if (error === null) resolve(key);
      else reject(error);
    });
  });
}

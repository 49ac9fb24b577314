/**
 * A store in memory, for the tests of your application.
 * @packageDocumentation
 */
import { systemClock } from "@waggle/raft";
import { createFaultVfs } from "@waggle/raft-storage/testing";
import type { Kinds, ObjectStoreOptions } from "@waggle/swarm-state/store";
import { createMemoryNetwork } from "@waggle/transport/memory";
import { startMember } from "./start.ts";
import type { Store } from "./store.ts";

/**
 * Starts the only member of a new group, named `test`, without a file or a port. Close it like any
 * other store.
 */
export function startTestStore<K extends Kinds>(options: ObjectStoreOptions<K>): Promise<Store<K>> {
  const { random } = Math;
  const member = { name: "test", peers: ["test:1"], listen: "test:1", directory: "/test" };
  return startMember(
    { ...options, ...member, secret: "no connection is encrypted" },
    {
      clock: systemClock,
      random,
      disk: { vfs: createFaultVfs({ random }), segmentBytes: 65_536 },
      core: { tickMs: 5 },
      foundingDelayMs: 0,
      openNetwork: () => Promise.resolve(createMemoryNetwork().transport("test")),
    },
  );
}

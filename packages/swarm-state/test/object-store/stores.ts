import { z } from "zod";
import { createLocalLog, createObjectStore, defineKind } from "../../src/object-store/index.ts";
import type { Kinds, ObjectStoreOptions, StoreMachine } from "../../src/object-store/index.ts";

export const kinds = {
  counter: defineKind({ schema: z.number() }),
  user: defineKind({
    schema: z.object({ email: z.string(), teams: z.array(z.string()).default([]) }),
    indexes: { email: (user) => user.email, team: (user) => user.teams },
    unique: ["email"],
  }),
};

export function localStore<K extends Kinds>(options: ObjectStoreOptions<K>) {
  const store = createObjectStore(options);
  store.connect(createLocalLog(store));
  return store;
}

/**
 * Members on one log. Each applies entries only when it writes or reads, so its state is usually
 * old.
 */
export class LazyLog {
  readonly entries: { index: number; data: Uint8Array }[] = [];
  /** What the members passed to `onError`. */
  readonly errors: string[] = [];

  member<K extends Kinds>(memberKinds: K, { strictSchemas = false } = {}) {
    const store = createObjectStore({
      kinds: memberKinds,
      strictSchemas,
      onError: (error) => this.errors.push(String(error)),
    });
    const catchUp = () => store.apply(this.entries.slice(store.view().index));
    store.connect({
      submit: async (data) => {
        await Promise.resolve();
        const index = this.entries.push({ index: this.entries.length + 1, data });
        return { index, result: catchUp().at(-1) };
      },
      read: () => Promise.resolve(catchUp()),
    });
    return store;
  }
}

export const idsOf = (objects: Iterable<{ id: string }>) => Array.from(objects, ({ id }) => id);

export async function bytesOf(store: StoreMachine) {
  const chunks = [];
  for await (const chunk of store.snapshot()) chunks.push(chunk);
  return Buffer.concat(chunks);
}

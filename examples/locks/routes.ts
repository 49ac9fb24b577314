// The HTTP API. Each member answers all of it.
import { once } from "node:events";
import { type StoredObject, StoreError } from "@waggle/store";
import type { Request, Routes } from "./http.ts";
import { acquire, type LockStore, ownLock } from "./store.ts";

const PAGE_LENGTH = 1_000;

export function createRoutes(store: LockStore): Routes {
  const get = async (kind: "config" | "lock", name: string) => {
    const object = (await store.read()).get(kind, name);
    if (object === undefined) throw new StoreError("not-found", `there is no ${kind} ${name}`);
    return shown(object);
  };
  const setMember = async (name: string, isWanted: boolean) => {
    await store.read();
    const others = store.members().filter((each) => ![each.name, `${each.id}`].includes(name));
    await store.setMembers([...others.map((each) => each.name), ...(isWanted ? [name] : [])]);
    return { members: store.members() };
  };
  return {
    "GET /config/NAME": ({ name }) => get("config", name),
    "PUT /config/NAME": async ({ name, body, query: { version } }) => {
      const { index } = await store.update((tx) => tx.put("config", name, body, { version }));
      return { version: index };
    },
    "DELETE /config/NAME": async ({ name, query: { version } }) => {
      const { result } = await store.update((tx) => tx.delete("config", name, { version }));
      return { deleted: result };
    },
    "GET /config": async ({ query: { prefix, after } }) => {
      const view = await store.read();
      return page(view.index, view.list("config", { prefix, after }));
    },

    "GET /locks/NAME": ({ name }) => get("lock", name),
    "PUT /locks/NAME": async (request) => ({
      token: await acquire(store, request, hangUp(request)),
    }),
    "DELETE /locks/NAME": async ({ name, query: { owner = "" } }) => {
      const { result } = await store.update(
        (tx) => ownLock(tx, name, owner) && tx.delete("lock", name),
      );
      return { deleted: result ?? false };
    },
    "GET /locks": async ({ query: { owner, prefix, after } }) => {
      const view = await store.read();
      if (owner === undefined) return page(view.index, view.list("lock", { prefix, after }));
      return page(view.index, view.listBy("lock", "owner", owner, { prefix, after }));
    },

    "GET /watch": (request) => watch(store, request),

    "GET /members": async () => {
      await store.read();
      const { id, groupId, leader, core } = store.raft.status();
      return { id, groupId, leader, voters: core.confState.voters, members: store.members() };
    },
    "PUT /members/NAME": ({ name }) => setMember(name, true),
    "DELETE /members/NAME": ({ name }) => setMember(name, false),
  };
}

/** Sends one line of JSON for each transaction, until the client hangs up. */
async function watch(store: LockStore, request: Request): Promise<undefined> {
  const { query, response } = request;
  const signal = hangUp(request);
  const events = store.watch({ after: query.index, prefix: query.prefix, signal });
  response.writeHead(200, { "content-type": "application/x-ndjson" }).flushHeaders();
  for await (const event of events) {
    const changes = event.changes.map(({ type, object }) => ({ type, ...shown(object) }));
    const hasRoom = response.write(`${JSON.stringify({ ...event, changes })}\n`);
    if (!hasRoom) await once(response, "drain", { signal });
  }
}

/** Aborts if the client disconnects before the response is complete. */
function hangUp({ response }: Request): AbortSignal {
  const controller = new AbortController();
  response.once("close", () => response.writableEnded || controller.abort());
  return controller.signal;
}

function page(index: number, objects: Iterable<StoredObject>) {
  const items = [];
  for (const object of objects) {
    if (items.length === PAGE_LENGTH) return { index, items, more: true };
    items.push(shown(object));
  }
  return { index, items, more: false };
}

function shown({ kind, id, version, value, lease }: StoredObject) {
  return { kind, name: id, version, value: lease ? { ...(value as object), token: lease } : value };
}

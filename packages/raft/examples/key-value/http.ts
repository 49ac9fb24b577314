import type { RaftNode } from "@waggle/raft";
import type { IncomingMessage, Server } from "node:http";
import { once } from "node:events";
import { createServer } from "node:http";
import { text } from "node:stream/consumers";
import { isRaftNodeError } from "@waggle/raft";
import { encode, type Result, type Store } from "./store.ts";

const VALUE_BYTES_MAX = 65_536;

/**
 * Serves `GET`, `PUT` and `DELETE /KEY`, and the members at `GET /`. It has no authentication, so
 * only on loopback.
 */
export async function serve(node: RaftNode<Result>, store: Store, port: number): Promise<Server> {
  async function answer(request: IncomingMessage): Promise<[status: number, body: object]> {
    const { method, url = "/", headers } = request;
    const key = url.slice(1);
    if (method === "GET") {
      await node.read(); // Now this member has every write that was confirmed before.
      const { leader, core } = node.status();
      if (key === "") return [200, { leader, voters: core.confState.voters }];
      const value = store.values.get(key);
      return [value === undefined ? 404 : 200, { value }];
    }
    if (method === "DELETE") return [200, (await node.submit(encode({ key }))).result];
    if (method === "PUT" && Number(headers["content-length"]) <= VALUE_BYTES_MAX) {
      return [200, (await node.submit(encode({ key, value: await text(request) }))).result];
    }
    return [400, { error: `use GET, DELETE, or PUT with a length of at most ${VALUE_BYTES_MAX}` }];
  }

  const server = createServer((request, response) => {
    void answer(request)
      .catch((error: unknown): [number, object] => {
        // After "unknown", the write may still take effect.
        const outcome = isRaftNodeError(error) ? error.outcome : "refused";
        return [503, { error: String(error), outcome }];
      })
      .then(([status, body]) => response.writeHead(status).end(`${JSON.stringify(body)}\n`));
  });
  await once(server.listen(port, "127.0.0.1"), "listening");
  return server;
}

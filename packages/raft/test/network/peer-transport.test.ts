import type { Address } from "@waggle/transport";
import { createMemoryNetwork } from "@waggle/transport/memory";
import { createMemoryStore } from "@waggle/raft-storage/memory";
import { describe, expect, it } from "vitest";
import { createPeerTransport, createRaftNode, nodeId, RAFT_PROTOCOL } from "../../src/index.ts";
import { Register } from "../register.ts";

const signal = new AbortController().signal;
const listen = { host: "a", port: 7_000 };

describe("createPeerTransport", () => {
  it("resolves the peer's address before every dial", async () => {
    const network = createMemoryNetwork();
    const taken: string[] = [];
    for (const host of ["b", "c"]) {
      await network.transport(host).listen({
        address: { host, port: 1 },
        onConnection: ({ protocol }) => taken.push(`${host} ${protocol}`),
      });
    }
    const addresses: (Address | undefined)[] = [
      { host: "b", port: 1 },
      { host: "c", port: 1 },
    ];
    const transport = createPeerTransport({
      transport: network.transport("a"),
      listen,
      resolve: () => addresses.shift(),
    });
    await transport.dial(nodeId(2), RAFT_PROTOCOL, { signal });
    await transport.dial(nodeId(2), RAFT_PROTOCOL, { signal });
    expect(taken).toEqual(["b raft/1", "c raft/1"]);
    await expect(transport.dial(nodeId(2), RAFT_PROTOCOL, { signal })).rejects.toMatchObject({
      code: "unreachable",
    });
  });

  it("listens while its node runs", async () => {
    const network = createMemoryNetwork();
    const transport = createPeerTransport({
      transport: network.transport("a"),
      listen,
      resolve: () => undefined,
    });
    expect(transport.address).toBeUndefined();
    const node = await createRaftNode({
      id: nodeId(1),
      core: { bootstrap: { voters: [nodeId(1)] } },
      storage: createMemoryStore(),
      transport,
      stateMachine: new Register(),
    });
    expect(transport.address).toEqual(listen);
    const dial = () => network.transport("b").dial(listen, { protocol: RAFT_PROTOCOL, signal });
    await dial();
    await node.stop();
    expect(transport.address).toBeUndefined();
    await expect(dial()).rejects.toMatchObject({ code: "refused" });
  });

  it("stops the node, and closes its store, when it cannot listen", async () => {
    const storage = createMemoryStore();
    const node = createRaftNode({
      id: nodeId(1),
      storage,
      transport: {
        dial: () => Promise.reject(new RangeError("nobody")),
        listen: () => Promise.reject(new RangeError("the port is taken")),
      },
      stateMachine: new Register(),
    });
    await expect(node).rejects.toThrow("the port is taken");
    await expect(storage.openSnapshot()).rejects.toMatchObject({ code: "closed" });
  });
});

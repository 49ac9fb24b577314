import { mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, expect, it, onTestFinished } from "vitest";
import { createAddressBook, createPeerTransport, nodeId } from "../../src/index.ts";
import { Cluster, hostOf } from "../cluster.ts";
import { text } from "../register.ts";

async function prepare(cluster: Cluster) {
  const folder = await mkdtemp(join(tmpdir(), "raft-addresses-"));
  onTestFinished(() => rm(folder, { recursive: true, maxRetries: 5 }));
  const fileOf = (id: number) => join(folder, `${id}.json`);
  const closers = new Map<number, () => unknown>();
  const add = (id: number, port: number, known = {}) => {
    const transport = createPeerTransport({
      transport: cluster.network.transport(hostOf(id)),
      listen: { host: hostOf(id), port },
      addresses: createAddressBook(nodeId(id), known),
      addressFile: fileOf(id),
      clock: cluster.clock,
    });
    closers.set(id, () => transport.close?.());
    return cluster.add(id, { transport, core: { bootstrap: { voters: [1, 2, 3].map(nodeId) } } });
  };
  const stopAll = async () => {
    for (const [id, close] of closers) {
      await cluster.stop(id);
      // In virtual time, the node does not wait for a real disk.
      await close();
    }
  };
  return { add, fileOf, stopAll };
}

describe("addressFile", () => {
  it.each([7_000, 7_001])(
    "lets a group restart without addresses, two members on port %i",
    async (port) => {
      await using cluster = new Cluster();
      const { add, fileOf, stopAll } = await prepare(cluster);
      for (const id of [1, 2, 3]) await add(id, 7_000, { 1: { host: hostOf(1), port: 7_000 } });
      await cluster.elect();
      await expect
        .poll(() => readFile(fileOf(3), "utf8"), { timeout: 10_000 })
        .toContain(hostOf(2));
      await stopAll();
      for (const id of [1, 2, 3]) await add(id, id === 1 ? 7_000 : port);
      await cluster.elect();
      cluster.network.partition([[hostOf(1)]]);
      const { node } = await cluster.elect([2, 3]);
      await cluster.finish(node.submit(text("a")));
      await stopAll();
    },
  );

  it.each(["{", '{"2":"host"}'])("is refused and kept if it has %s", async (content) => {
    await using cluster = new Cluster();
    const { add, fileOf } = await prepare(cluster);
    await writeFile(fileOf(1), content);
    await expect(add(1, 7_000)).rejects.toThrow("cannot read the addresses");
    expect(await readFile(fileOf(1), "utf8")).toBe(content);
  });
});

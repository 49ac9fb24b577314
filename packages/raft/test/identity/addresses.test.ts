import { createMemoryStore } from "@waggle/raft-storage/memory";
import { expect, it } from "vitest";
import { createRaftNode, nodeId } from "../../src/index.ts";
import { Register, text } from "../register.ts";
import { silentLogger } from "../silent-logger.ts";
import { play } from "./scenario.ts";

it("leaves a node of another group, and reaches the member once its address is corrected", () =>
  play(async ({ world }) => {
    const addresses = new Map([
      [1, 1],
      [2, 12],
    ]);
    const start = (id: number, address: number, isFounder: boolean) => {
      const transport = world.network.transport(nodeId(address));
      return createRaftNode({
        id: nodeId(id),
        core: {
          random: () => world.random.next(),
          bootstrap: isFounder ? { voters: [nodeId(id)] } : undefined,
        },
        storage: createMemoryStore(),
        transport: {
          ...transport,
          dial: (peer, ...rest) => transport.dial(nodeId(addresses.get(peer)!), ...rest),
        },
        stateMachine: new Register(),
        clock: world.clock,
        logger: silentLogger,
      });
    };
    const [leader, member, stranger] = [
      await start(1, 1, true),
      await start(2, 2, false),
      await start(2, 12, true),
    ];
    await expect(leader.addMember(member.id)).rejects.toThrow("the log of another group");
    addresses.set(2, 2);
    await world.sleep(1_000);
    expect((await leader.addMember(member.id)).voters).toEqual([1, 2]);
    expect(await stranger.submit(text("own"))).toMatchObject({ index: 3 });
  }));

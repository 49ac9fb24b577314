import { expect, it } from "vitest";
import { nodeId } from "../../src/index.ts";
import type { Site } from "../simulation/operator/site.ts";
import { found, play, prepare, read, startToFail, write } from "./scenario.ts";

const groupIds = ({ group }: Site) => [
  ...new Set(group.running.map(({ node }) => node.status().groupId)),
];

it.each(Array.from({ length: 30 }, (_, at) => at + 1))(
  "members agree on one id, although the first leaders crash: seed %i",
  (seed) =>
    play(async (site) => {
      const { random, world } = site;
      const machines = prepare(site, random.pick([3, 5]));
      const seen = new Set<string | undefined>();
      for (let round = 0; round < 4; round += 1) {
        const quorum = random.shuffle(machines).slice(Math.floor(machines.length / 2));
        for (const machine of quorum) await machine.start();
        while (site.group.leader === undefined) await world.sleep(2);
        await site.pause(15);
        for (const id of groupIds(site)) seen.add(id);
        for (const machine of quorum) machine.crash();
      }
      await site.repair();
      seen.delete(undefined);
      expect([...new Set([...seen, ...groupIds(site)])]).toEqual([expect.any(String)]);
    }, seed),
);

it("a group without an id gains one in a rolling upgrade, and keeps it in a rollback", () =>
  play(async (site) => {
    const machines = prepare(site, 3);
    const rollOut = async (hasMetadata: boolean) => {
      for (const machine of machines) {
        machine.hasMetadata = hasMetadata;
        machine.crash();
        await site.repair();
        await write(machine, "value");
      }
      return groupIds(site);
    };
    for (const machine of machines) machine.hasMetadata = false;
    expect(await rollOut(false)).toEqual([undefined]);
    const ids = await rollOut(true);
    expect(ids).toEqual([expect.any(String)]);
    await rollOut(false);
    expect(await rollOut(true)).toEqual(ids);
  }));

it.each([true, false])("a longer log of another group stops unchanged; with an id: %s", (hasId) =>
  play(async (site) => {
    for (const machine of prepare(site, 3)) machine.hasMetadata = hasId;
    await site.repair();
    await (await site.leader()).node.transferLeadership();
    for (let count = 0; count < 5; count += 1) await write(await site.leader(), "foreign");
    const [stranger, itsPeer] = site.group.running;
    site.closeGroup(site.group);

    await write((await found(site, 3))[0], "own");
    site.group.running[0]!.crash();
    stranger!.hasMetadata = true;
    expect(await startToFail(site, stranger!)).toMatchObject({ code: "wrong-store" });
    expect(await read(await site.leader())).toBe("own");

    site.closeGroup(site.group);
    for (const machine of [stranger!, itsPeer!]) await machine.start();
    await site.world.sleep(3_000);
    expect(await read(stranger!)).toBe("foreign");
  }),
);

it("a stale directory does not stop a new group of one", () =>
  play(async (site) => {
    const stale = (await found(site, 3)).find(({ id }) => id === 2)!;
    site.closeGroup(site.group);
    const [only] = await found(site, 1);
    await stale.start();
    await site.world.sleep(5_000);
    await expect(only.node.addMember(stale.id)).rejects.toThrow("the log of another group");
    expect(await write(only, "own")).toBe(true);
  }));

it("a founder with another list of founders is kept out", () =>
  play(async (site) => {
    const [first, second, odd] = prepare(site, 3);
    odd.founders = [1, 2, 3, 4].map(nodeId);
    for (const machine of [first, second]) await machine.start();
    await odd.start();
    await write(await site.leader(), "own");
    await expect(read(odd)).rejects.toMatchObject({ code: "timeout" });
    expect(site.world.trace().join()).toContain("ignoring node 3, which belongs to another group");
  }));

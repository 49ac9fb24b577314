import { expect, it } from "vitest";
import { found, play, write } from "../../identity/scenario.ts";

it("refuses a removed id, also on a leader that joined after the removal was compacted", () =>
  play(async (site) => {
    const [first, gone] = await found(site, 2);
    await first.node.removeMember(gone.id);
    site.retire(gone);
    for (let count = 0; count < 5; count += 1) await write(first, "value");
    await first.node.snapshot();
    await site.join(first);
    await site.repair();
    await (await site.leader()).start();
    const { node } = await site.leader();
    const refused = { code: "unsupported-change", outcome: "refused" };
    await expect(node.addMember(gone.id)).rejects.toMatchObject(refused);
    await expect(node.replaceMember(node.id, gone)).rejects.toMatchObject(refused);
  }));

it.each([0, 1])("the leader of two hands over before its removal; called on member %i", (at) =>
  play(async (site) => {
    const machines = await found(site, 2);
    const [leaving, staying] = machines;
    const roles: string[] = [];
    staying.node.subscribe(({ type }) => {
      if (type === "members") roles.push(staying.node.status().core.role);
    });
    expect((await machines[at]!.node.removeMember(leaving.id)).voters).toEqual([staying.id]);
    expect(roles).toEqual(["leader"]);
  }),
);

it.each([1, 2])("a replaced leader of %i stays until another member knows of it", (voters) =>
  play(async (site) => {
    const [leader] = await found(site, voters);
    const added = await site.startMachine();
    const others = site.group.running.filter((machine) => machine !== leader);
    leader.node.subscribe((event) => {
      if (event.type !== "members") return;
      const { voters: now, votersOutgoing } = event.confState;
      if ([...now, ...votersOutgoing].includes(leader.id)) return;
      for (const machine of others) machine.crash();
    });
    const call = leader.node.replaceMember(leader.id, added);
    await expect(call).rejects.toMatchObject({ code: "timeout", outcome: "unknown" });
    await leader.start();
    await site.world.sleep(10_000);
    expect(leader.isRunning).toBe(true);
    for (const machine of others) await machine.start();
    expect(await write(await site.leader(), "value")).toBe(true);
    await site.until("the old leader stops", () => leader.node.status().state === "removed");
  }),
);

it("a removal survives a power cut right after its call", () =>
  play(async (site) => {
    const [leader, gone] = await found(site, 2);
    await leader.node.removeMember(gone.id);
    site.retire(gone);
    await leader.start();
    expect(await write(await site.leader(), "value")).toBe(true);
  }));

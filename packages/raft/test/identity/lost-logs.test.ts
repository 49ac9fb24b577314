import { expect, it } from "vitest";
import { found, play, prepare, read, startToFail, write } from "./scenario.ts";

const LOST = { code: "log-lost", message: expect.stringContaining("replaceMember") as string };

it.each(["empty", "old"])("a follower with an %s disk elects no member that is behind", (kind) =>
  play(async (site) => {
    const [leader, behind, victim] = await found(site, 3);
    const old = victim.copyDisk();
    await site.repair();
    await write(leader, "earlier");
    await site.world.sleep(6_500);
    behind.crash();
    await write(leader, "confirmed");
    leader.crash();
    const complete = victim.copyDisk();
    victim.replaceDisk(kind === "old" ? old : undefined);
    await behind.start();
    expect(await startToFail(site, victim)).toMatchObject(LOST);
    await site.world.sleep(3_000);
    expect(site.group.leader).toBeUndefined();

    // It stays stopped without a peer, until it has its complete directory again.
    behind.crash();
    expect(await startToFail(site, victim)).toMatchObject(LOST);
    victim.replaceDisk(complete);
    for (const machine of [victim, behind]) await machine.start();
    expect(await read(await site.leader())).toBe("confirmed");
  }),
);

it("a late founder joins, even if its vote is needed", () =>
  play(async (site) => {
    const [first, second, late] = prepare(site, 3);
    for (const machine of [first, second]) await machine.start();
    const leader = await site.leader();
    await write(leader, "confirmed");
    leader.crash();
    await late.start();
    await site.leader();
    expect(await read(late)).toBe("confirmed");
  }));

it("a wiped founder makes no group with a late one while a member that knows it runs", () =>
  play(async (site) => {
    const [wiped, whole, late] = prepare(site, 3);
    for (const machine of [wiped, whole]) await machine.start();
    await write(await site.leader(), "confirmed");
    await site.world.sleep(100);
    wiped.replaceDisk();
    await site.world.sleep(10_000);
    site.world.network.slow(whole.id, wiped.id, [100, 100]);
    for (const machine of [wiped, late]) await machine.start();
    await site.world.sleep(450);
    expect(wiped.failure).toMatchObject(LOST);
    expect(await read(await site.leader())).toBe("confirmed");
  }));

it("a wiped sole founder stops for good when a member of its group reaches it", () =>
  play(async (site) => {
    const [founder] = await found(site, 1);
    await site.join();
    await site.join();
    site.group.running.at(-1)!.crash();
    founder.replaceDisk();
    expect(await startToFail(site, founder)).toMatchObject(LOST);
    await site.world.sleep(100);
    await founder.start();
    expect(founder.failure).toMatchObject(LOST);
  }));

it("a copy of a member's directory starts a new member, but no existing or removed one", () =>
  play(async (site) => {
    const [leader, source, other] = await found(site, 3);
    const gone = site.addMachine();
    await leader.node.addLearner(gone.id);
    await source.node.removeMember(gone.id);
    await site.world.sleep(100);
    const disk = source.copyDisk();
    gone.replaceDisk(disk);
    expect(await startToFail(site, gone)).toMatchObject({ code: "wrong-store" });
    other.replaceDisk(disk);
    expect(await startToFail(site, other)).toMatchObject({ code: "wrong-store" });
    await source.start();
    const added = site.addMachine();
    added.replaceDisk(disk);
    await added.start();
    expect((await leader.node.replaceMember(other.id, added)).voters).toContain(added.id);
  }));

it("an empty member without bootstrap does not vote, even if no peer remembers it", () =>
  play(async (site) => {
    const machines = prepare(site, 3);
    for (const machine of machines) machine.hasMetadata = false;
    await site.repair();
    for (const machine of machines) machine.crash();
    const [wiped, other] = machines;
    wiped.replaceDisk();
    wiped.founders = undefined;
    for (const machine of [wiped, other]) await machine.start();
    await site.world.sleep(5_000);
    expect(site.group.leader).toBeUndefined();
  }));

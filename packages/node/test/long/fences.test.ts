import { macOf } from "@waggle/swarm-state/internal";
import { createHosts, type Hosts } from "@waggle/test-hosts";
import { afterAll, beforeAll, beforeEach, describe, expect, test, vi } from "vitest";
import type { Fence } from "../../src/base/platform.ts";
import { createNftablesFences } from "../../src/system/fences.ts";

const [TASK, GATEWAY] = ["10.0.1.5", "10.0.1.1"];
const HOUR_MS = 3_600_000;

describe("fences in the kernel", { tags: ["hosts", "nft"] }, () => {
  let hosts: Hosts;
  const shell = (name: string, script: string) => hosts.get(name).run(["sh", "-ec", script]);
  const fences = createNftablesFences((input) =>
    hosts.get("h1").run(["nft", "-f", "-"], { input }),
  );
  const fence = (timer: Fence["timer"], volume = "data"): Fence => ({
    volume,
    addresses: [TASK],
    timer,
  });

  /** Sends a datagram from the task. It arrives, or is dropped, before the call returns. */
  async function passes(): Promise<boolean> {
    await hosts.get("h2").run(["bash", "-c", `echo >/dev/udp/${GATEWAY}/9`]);
    return !(await shell("h1", "nft reset counter ip probe seen")).includes("packets 0");
  }

  // The host h2 stands in for a container on a bridge of h1.
  beforeAll(async () => {
    hosts = await createHosts({ count: 2, engines: false });
    const pid = await shell("h2", "sleep 3600 >/dev/null 2>&1 & echo $!");
    await shell(
      "h1",
      `ip link add tasks address ${macOf(GATEWAY)} up type bridge
      ip address add ${GATEWAY}/24 dev tasks
      ip link add port master tasks up type veth peer name task address ${macOf(TASK)} netns ${pid}
      nft 'add table ip probe; add counter ip probe seen'
      nft 'add chain ip probe in { type filter hook input priority 0; udp dport 9 counter name seen drop; }'`,
    );
    await shell(
      "h2",
      `ip link set task up; ip address add ${TASK}/24 dev task
      ip neighbour add ${GATEWAY} lladdr ${macOf(GATEWAY)} dev task`,
    );
    await vi.waitUntil(passes, { timeout: 30_000 });
  });
  beforeEach(() => fences.clear());
  afterAll(() => hosts.close());

  test("close by themselves, and a late renewal does not open them", async () => {
    await fences.startTimer(2 ** 32 - 1, HOUR_MS);
    await fences.apply([fence(2 ** 32 - 1)], []);
    expect(await passes()).toBe(true);
    await fences.startTimer(2, 300);
    await fences.apply([fence(2)], []);
    await expect.poll(passes, { timeout: 30_000 }).toBe(false);
    await fences.apply([fence(2)], []);
    expect(await passes()).toBe(false);
  });

  test("keep their timer for a restarted node, and are closed after a reboot", async () => {
    await fences.apply([fence("unchanged")], []);
    expect(await passes()).toBe(false);
    await fences.startTimer(1, HOUR_MS);
    await fences.apply([fence(1)], []);
    await fences.apply([fence("unchanged")], []);
    expect(await passes()).toBe(true);
  });

  test("of two volumes must both be open", async () => {
    await fences.startTimer(1, HOUR_MS);
    await fences.apply([fence(1), fence("closed", "log")], []);
    expect(await passes()).toBe(false);
    await fences.apply([fence(1)], ["log", "unknown"]);
    expect(await passes()).toBe(true);
  });
});

import { afterAll, beforeAll, describe, expect, test, vi } from "vitest";
import { createLab, type Lab } from "../support/lab.ts";
import { startWeb } from "../support/web.ts";

// Processes on hosts of their own take their time on a busy machine.
vi.setConfig({ testTimeout: 120_000, hookTimeout: 120_000 });

const WAIT = { timeout: 60_000 };

describe("an idle host", { tags: ["hosts"] }, () => {
  let lab: Lab;
  const shell = (script: string) => lab.hosts[0]!.run(["sh", "-ec", script]);

  /** Resolves with the programs that were started. */
  async function passMinute(): Promise<unknown> {
    await lab.agents[1]!.call("takePrograms");
    await lab.agents[1]!.call("compare");
    return lab.agents[1]!.call("takePrograms");
  }

  beforeAll(async () => {
    lab = await createLab(3);
    await startWeb(lab);
    await lab.agents[1]!.call("allowSkips");
  });

  afterAll(() => lab.close());

  test.each([
    {
      what: "a forwarding entry",
      list: "bridge fdb show | grep ' dst ' | sort",
      damage: "bridge fdb del $(bridge fdb show | grep -m1 ' dst ' | cut -d' ' -f1-3) self",
    },
    {
      what: "a neighbour",
      list: "ip neigh show nud permanent | sort",
      damage: "ip neigh del $(ip neigh show nud permanent | head -1 | cut -d' ' -f1-3)",
    },
    {
      what: "a setting",
      list: "sysctl -n net.netfilter.nf_conntrack_tcp_timeout_close_wait",
      damage: "sysctl -w net.netfilter.nf_conntrack_tcp_timeout_close_wait=5",
    },
  ])("starts one program a minute, and restores $what each time", async ({ list, damage }) => {
    await expect.poll(passMinute, WAIT).toEqual(["sh"]);
    const before = await shell(list);
    for (const _ of [1, 2]) {
      await shell(damage);
      expect(await shell(list)).not.toBe(before);
      await passMinute();
      expect(await shell(list)).toBe(before);
    }
  });
});

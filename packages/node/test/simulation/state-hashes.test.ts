import type { SwarmStore } from "@waggle/swarm-state";
import { expect, test, vi } from "vitest";
import { ALERT_URLS, AlertReceiver } from "./alert-receiver.ts";
import { findStateAlarm } from "./convergence.ts";
import { startScenario } from "./scenario.ts";

test.each([
  ["the leader", 1],
  ["a follower", 2],
])(
  "explain and an alert name %s with a wrong secret, and the advice repairs it",
  async (_, wrong) => {
    const { onWebhook, messages } = new AlertReceiver(() => undefined);
    const run = await startScenario(3, 0, undefined, { onWebhook });
    const explainOn = (host: number) =>
      run.call(host, ({ nodes }) => nodes.explain(`host-${host}`));
    await run.call(1, ({ alerts }) => alerts.set({ Webhook: ALERT_URLS.webhook }));
    await run.advance(5_000);
    expect(await run.explain(1)).toEqual([]);
    expect((await explainOn(3)).Summary).toContain("All managers had the same state");

    const store = run.host(wrong).manager!.store as SwarmStore;
    const apply = store.apply.bind(store);
    vi.spyOn(store, "apply").mockImplementation((index, data) => {
      apply(index, Buffer.from(Buffer.from(data).toString().replace('"Z29vZA=="', '"YmFk"')));
    });
    // A leader does not recognize its changed entry, so the call may fail.
    await run
      .call(3, ({ secrets }) => secrets.create({ Name: "key", Data: "Z29vZA==" }))
      .catch(String);
    await run.advance(5_000);
    expect(findStateAlarm(run.swarm)).toBeDefined();
    const Text = `The swarm's state on host-${wrong} differs from that on most managers.`;
    for (const host of [1, 2, 3]) {
      expect((await explainOn(host)).Findings).toMatchObject([{ Cause: "state-differs", Text }]);
    }
    await run.timeUntil(() => messages.length > 0);
    expect(messages).toMatchObject([{ began: [{ cause: "state-differs" }] }]);
    expect(messages[0]!.text).toContain(`--role worker host-${wrong}`);

    for (const role of ["worker", "manager"] as const) {
      await run.changeNode(wrong, { role });
      await run.converge();
    }
    await run.timeUntil(() => messages.length > 1);
    expect(messages[1]).toMatchObject({ began: [], ended: [{ cause: "state-differs" }] });
    expect((await explainOn(wrong)).Summary).toContain("All managers had the same state");
  },
);

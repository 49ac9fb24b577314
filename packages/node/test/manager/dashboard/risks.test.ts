import type { Alerts } from "@waggle/swarm-state";
import { ALERTS_ID } from "@waggle/swarm-state/internal";
import { expect, test } from "vitest";
import { readRisks } from "../../../src/manager/dashboard/risks.ts";
import { createLocalStore } from "../../support/local-store.ts";

test("only administrators see the alerts, and nobody sees the webhook", async () => {
  const store = createLocalStore();
  const open = [
    { key: "k", subject: "node a", cause: "node-down", sinceMs: 1, hasReturned: false },
  ];
  await store.update((tx) =>
    tx.create<Alerts>({
      kind: "alerts",
      id: ALERTS_ID,
      webhookUrl: "https://chat.example/SECRET",
      open,
      waiting: [],
      messagesUntilMs: 0,
    }),
  );
  expect((await readRisks(store, undefined)).alerts).toEqual({ isOn: true, open, undelivered: 0 });
  expect(
    (await readRisks(store, { name: "ci", role: "deploy", stacks: [] })).alerts,
  ).toBeUndefined();
});

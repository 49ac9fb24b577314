import type { Offsite } from "@waggle/swarm-state";
import { OFFSITE_ID } from "@waggle/swarm-state/internal";
import { expect, onTestFinished, test } from "vitest";
import { redactNodeExplanation } from "../../src/access/redact-messages.ts";
import { openUsers } from "./users.ts";

test("nobody reads the keys of off-site backups, and only administrators read names", async () => {
  const users = await openUsers();
  onTestFinished(() => users.close());
  const bucket = {
    url: "s3://PRIVATE",
    endpoint: "https://PRIVATE",
    region: "here",
    accessKeyId: "SECRET",
    secretAccessKey: "SECRET",
  };
  await users.engine.swarm.store.update((tx) =>
    tx.create<Offsite>({
      kind: "offsite",
      id: OFFSITE_ID,
      settings: { bucket, key: "SECRET", cron: "", timeZone: "", keep: 1, exclude: [], asIs: [] },
      seriesId: "a",
      attempts: 2,
      isPaused: false,
      isRequested: false,
      dueAtMs: 1,
      lateAtMs: 1,
      backups: [
        {
          ...{ name: "first", atMs: 1, bytes: 1, isPartial: true },
          contents: { keyFingerprint: "PRIVATE", volumes: [{ name: "PRIVATE", bytes: 1 }] },
          lastCopyOf: ["PRIVATE"],
          shrinks: [{ volume: "PRIVATE", fromBytes: 1 }],
        },
      ],
      discarded: [],
      omissions: ["volume PRIVATE"],
      failure: { atMs: 1, message: "PRIVATE", count: 1 },
    }),
  );
  for (const user of ["admin", "deploy", "read"] as const) {
    const { text } = await users.call(user, "GET /swarm/offsite");
    expect(JSON.parse(text)).toMatchObject({ Problem: "failed", Backups: [{ Partial: true }] });
    expect(text.includes("PRIVATE")).toBe(user === "admin");
    expect(text + JSON.stringify(await users.events(user))).not.toContain("SECRET");
  }
  const findings = [{ cause: "offsite-backup", details: ["PRIVATE"] }];
  expect(JSON.stringify(redactNodeExplanation({ findings } as never))).not.toContain("PRIVATE");
});

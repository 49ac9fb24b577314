// A few seeds of `npm run soak -- --only backups`.
import { expect, test } from "vitest";
import { runBackupsSeed } from "../soak/backups/simulation.ts";

const FIRST_SEED = Number(process.env["TEST_SEED"] ?? 1);

test("the last backup of each volume stays in the bucket, and its key is known", async () => {
  for (let seed = FIRST_SEED; seed < FIRST_SEED + 6; seed++) {
    const outcome = await runBackupsSeed(seed);
    if (!outcome.ok) expect.fail(`seed ${seed}: ${outcome.violation}`);
  }
}, 120_000);

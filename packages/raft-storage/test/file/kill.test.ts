import { expect, it } from "vitest";
import { withDirectory } from "../directory.ts";
import { killRounds } from "./kill-rounds.ts";

// Ten processes are started one after the other, which takes long where others want the processor,
// too.
it(
  "a store whose process is killed 10 times holds every acknowledged entry",
  { timeout: 60_000 },
  () =>
    withDirectory(async (directory) => {
      expect(await killRounds(directory, { rounds: 10, seed: 1 })).toBeGreaterThan(10);
    }),
);

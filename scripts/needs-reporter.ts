import type { Reporter } from "vitest/node";
import { findMissing, isCi } from "./needs.ts";

/** Says why vitest skipped tests with tags. With `CI` set, it makes the run fail. */
export const needsReporter: Reporter = {
  onTestRunEnd(files) {
    const tags = files.flatMap((file) => [...file.children.allTests()].flatMap(({ tags }) => tags));
    for (const { name, remedy } of findMissing(tags)) {
      console.warn(`skipped tests that need ${name}: ${remedy}`);
      if (isCi) process.exitCode = 1;
    }
  },
};

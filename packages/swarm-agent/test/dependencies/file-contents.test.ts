import { expect, test } from "vitest";
import { FileContentStore } from "../../src/dependencies/file-contents.ts";
import { FILE_CONTENT_WAIT_MS } from "../../src/limits.ts";
import { createManualClock, settle } from "../support/clock.ts";
import { secret } from "../support/dependencies.ts";
import { id } from "../support/tasks.ts";

const { signal } = new AbortController();

test("waits a limited time for content that has not arrived", async () => {
  const clock = createManualClock();
  const files = new FileContentStore(clock);
  const early = files.get("secret", id("a"), { signal });
  files.put(secret("a", "x"));
  expect((await early).name).toBe("a");
  expect((await files.get("secret", id("a"), { signal })).data).toBe("eA==");

  const missing = files.get("config", id("a"), { signal });
  const refused = expect(missing).rejects.toMatchObject({
    code: "temporary",
    message: `config ${id("a")} has not arrived from the managers yet`,
  });
  await clock.advance(FILE_CONTENT_WAIT_MS);
  await refused;
  expect(clock.pending()).toBe(0);
});

test("removed content is not returned, and an aborted wait ends at once", async () => {
  const clock = createManualClock();
  const files = new FileContentStore(clock);
  files.put(secret("a", "x"));
  files.remove("secret", id("a"));
  const abort = new AbortController();
  const waiting = files.get("secret", id("a"), { signal: abort.signal });
  await settle();
  abort.abort(new Error("given up"));
  await expect(waiting).rejects.toThrow("given up");
  expect(clock.pending()).toBe(0);
});

// `@waggle/deploy` does not depend on the state, so it has copies of a few formats.
import * as state from "@waggle/swarm-state/internal";
import { expect, test } from "vitest";
import { UPLOAD_BASES_MAX } from "../../../../packages/engine-api/src/limits.ts";
import * as names from "../../../../packages/deploy/src/artifacts/names.ts";
import * as limits from "../../../../packages/deploy/src/limits.ts";

const DIGEST = `sha256:${"a".repeat(64)}`;

test("a deployment names stored images as the managers do", () => {
  const name = state.storedImageName("shop_api", DIGEST);
  expect(names.storedImageName("shop_api", DIGEST)).toBe(name);
  for (const text of [name, `${name}a`, `web@${DIGEST}`, "waggle.invalid/web", DIGEST]) {
    expect(names.storedImageDigest(text)).toBe(state.storedImageDigest(text));
    expect(names.isDigest(text)).toBe(state.isDigest(text));
  }
});

test("a deployment has the nodes' limits for uploads and bundles", () => {
  expect(limits.UPLOAD_BASES_MAX).toBe(UPLOAD_BASES_MAX);
  expect(limits.BUNDLE_FILES_MAX).toBe(state.BUNDLE_FILES_MAX);
  expect(limits.BUNDLE_BYTES_MAX).toBe(state.BUNDLE_BYTES_MAX);
});

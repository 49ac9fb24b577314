import { expect, expectTypeOf, test } from "vitest";
import type { PinnedVolumeJson } from "../src/index.ts";
import { endpoints, formatPath, requestTo, type ResponseBody } from "../src/internal-endpoints.ts";

test("names in a path are percent-encoded, and a digest keeps its colon", () => {
  expect(formatPath(endpoints.moveVolume, { name: "/a b:$&" })).toBe(
    "/swarm/volumes/%2Fa%20b%3A%24%26/move",
  );
  expect(formatPath(endpoints.uploadBlob, { digest: "sha256:ab" })).toBe("/blobs/sha256:ab");
});

test("the compiler checks a request against its row", () => {
  expectTypeOf<ResponseBody<typeof endpoints.moveVolume>>().toEqualTypeOf<PinnedVolumeJson>();
  // @ts-expect-error -- The path parameter is called name.
  requestTo(endpoints.inspectVolume, { params: { id: "a" } });
  // @ts-expect-error -- The row does not declare this parameter.
  requestTo(endpoints.listDisks, { query: { nodes: "a" } });
  // @ts-expect-error -- The body is a list.
  requestTo(endpoints.findMissingBlobs, { body: "a" });
});

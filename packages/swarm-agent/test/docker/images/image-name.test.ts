import { expect, test } from "vitest";
import { parseImageName } from "../../../src/docker/images/image-name.ts";

const digest = `sha256:${"ab".repeat(32)}`;

test.each([
  ["nginx", "nginx", "latest", false],
  ["nginx:1.27", "nginx", "1.27", false],
  ["host:5000/team/web", "host:5000/team/web", "latest", false],
  ["host:5000/team/web:2", "host:5000/team/web", "2", false],
  [`nginx@${digest}`, "nginx", digest, true],
  [`host:5000/web:2@${digest}`, "host:5000/web", digest, true],
])("%s", (name, repository, tag, isPinned) => {
  expect(parseImageName(name)).toEqual({ repository, tag, isPinned });
});

test("an image id is not pulled", () => {
  expect([digest, "ab".repeat(32)].map(parseImageName)).toEqual([undefined, undefined]);
});

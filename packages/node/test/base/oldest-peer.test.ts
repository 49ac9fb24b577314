import { expect, test } from "vitest";
import { isUnsupportedNode, PEER_VERSION } from "../../src/base/oldest-peer.ts";
import { descriptionWith } from "../support/descriptions.ts";

test.each(["0.21.0", "0.23.0", "0.28.1", "0.29.0"])("the release %s is unsupported", (version) => {
  expect(isUnsupportedNode(descriptionWith(version))).toBe(true);
});

test.each(["0.20.1", "1.0.0", undefined])(
  "a node from before 0.21.0 is unsupported, although it reports %s",
  (version) => {
    expect(isUnsupportedNode(descriptionWith(version, []))).toBe(true);
  },
);

test.each(["0.30.0", "0.30.0-rc.1", "0.100.0", "1.0.0"])("%s is supported", (version) => {
  expect(isUnsupportedNode(descriptionWith(version))).toBe(false);
});

test.each(["0.27.0", "0.0.0", "0.1.0", "dev", undefined])(
  "a node of 0.30.0 in a program that reports %s is supported",
  (version) => {
    expect(isUnsupportedNode(descriptionWith(version))).toBe(false);
  },
);

test("a node of this release may report any version", () => {
  const description = { ...descriptionWith("0.28.0", []), peerVersion: PEER_VERSION };
  expect(isUnsupportedNode(description)).toBe(false);
});

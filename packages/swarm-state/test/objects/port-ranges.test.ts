import { expect, test } from "vitest";
import { portRanges, portSpan } from "../../src/swarm/objects/port-ranges.ts";

test("ports join a range only if both numbers follow those of the same protocol", () => {
  const given = [
    [80, 80, "tcp"],
    [80, 80, "udp"],
    [81, 81, "tcp"],
    [82, 90, "tcp"],
    [0, 5, "udp"],
    [0, 6, "udp"],
  ] as const;
  const ports = given.map(([publishedPort, targetPort, protocol]) => ({
    name: "",
    publishMode: "ingress" as const,
    publishedPort,
    targetPort,
    protocol,
  }));
  const texts = portRanges(ports).map(
    ({ publishedPort, targetPort, count }) =>
      `${portSpan(publishedPort, count)}:${portSpan(targetPort, count)}`,
  );
  expect(texts).toEqual(["80-81:80-81", "80:80", "82:90", "any:5-6"]);
});

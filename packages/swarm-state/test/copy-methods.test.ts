import { expect, test } from "vitest";
import { chooseCopyMethod } from "../src/swarm/ports/copy-methods.ts";
import type { VolumeAccess } from "../src/swarm/ports/volume-access.ts";

const copies = {};
const filesWith = (obstacle?: string) => ({ obstacle: () => Promise.resolve(obstacle) });

test.each([
  { access: { files: filesWith(), copies }, way: { name: "changes" } },
  {
    access: { files: filesWith("it does not run as root"), copies },
    way: { name: "engine", reason: "it does not run as root" },
  },
])("a node chooses the way $way", async ({ access, way }) => {
  expect(await chooseCopyMethod(access as unknown as VolumeAccess)).toMatchObject(way);
});

test("one volume of a driver makes a node copy through its Engine", async () => {
  const access = { files: filesWith(), copies } as unknown as VolumeAccess;
  expect(await chooseCopyMethod(access, [{ isLocal: true }, { isLocal: false }])).toEqual({
    name: "engine",
    reason: "a driver or a mount has the data",
  });
});

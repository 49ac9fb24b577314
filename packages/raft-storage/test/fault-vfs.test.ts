import { expect, test } from "vitest";
import { createFaultVfs } from "../src/testing/index.ts";

test("the simulated disk locks each directory separately, like a real one", async () => {
  const vfs = createFaultVfs({ random: () => 0 });
  const unlock = await vfs.lock("/a");
  await vfs.lock("/b");
  await expect(vfs.lock("/a")).rejects.toMatchObject({ code: "locked" });
  await unlock();
  await vfs.lock("/a");
  await expect(vfs.lock("/b")).rejects.toMatchObject({ code: "locked" });
});

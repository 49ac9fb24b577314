import { expect, test, vi } from "vitest";
import type { Host } from "../../src/host.ts";
import { setUpSsh } from "../../src/sshd.ts";

test("ssh is not set up on a host that has the machine's users", async () => {
  const run = vi.fn();
  const host = { name: "h1", hasOwnFiles: false, run } as unknown as Host;
  await expect(setUpSsh(host, [host])).rejects.toThrow("name h1 in the option ownFiles");
  expect(run).not.toHaveBeenCalled();
});

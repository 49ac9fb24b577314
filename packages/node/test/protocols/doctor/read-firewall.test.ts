import { writeFileSync } from "node:fs";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test, vi } from "vitest";
import { messageOf } from "../../../src/base/errors.ts";
import { readFirewall } from "../../../src/protocols/doctor/read-firewall.ts";

/** Reads the firewall of a host that has only these programs, each given as a shell script. */
async function readWith(programs: Readonly<Record<string, string>>) {
  const folder = await mkdtemp(join(tmpdir(), "programs-"));
  onTestFinished(async () => {
    vi.unstubAllEnvs();
    await rm(folder, { recursive: true });
  });
  for (const [name, script] of Object.entries(programs)) {
    writeFileSync(join(folder, name), `#!/bin/sh\n${script}\n`, { mode: 0o755 });
  }
  vi.stubEnv("PATH", folder);
  const unreadable: string[] = [];
  const firewall = await readFirewall({ peer: undefined, tasks: [] }, (what, error) =>
    unreadable.push(`${what}: ${messageOf(error)}`),
  );
  return { firewall, unreadable };
}

const FAIL = "echo broken >&2; exit 1";

/** An `nft` that lists one chain in this table, and fails to list its rules. */
function nftWith(table: string): string {
  const chain = { family: "inet", table, name: "input", hook: "input" };
  return `[ $1 = -j ] && echo '${JSON.stringify({ nftables: [{ chain }] })}' && exit; ${FAIL}`;
}

test("a host without nft has nothing to read", async () => {
  expect(await readWith({})).toEqual({ firewall: undefined, unreadable: [] });
});

test.each([
  ["fails", FAIL, /^the firewall: nft: broken$/],
  ["prints no JSON", "echo table", /^the firewall: .*JSON/s],
])("an nft that %s is reported", async (_what, nft, cause) => {
  expect(await readWith({ nft })).toEqual({
    firewall: undefined,
    unreadable: [expect.stringMatching(cause)],
  });
});

test("a chain that cannot be listed is reported, and may drop packets", async () => {
  const { firewall, unreadable } = await readWith({ nft: nftWith("own") });
  expect(unreadable).toContain("the firewall's chain inet own input: nft: broken");
  expect(firewall?.chains).toContainEqual(expect.objectContaining({ table: "own" }));
});

test("a firewalld that lists no zones is reported, and still owns the rules", async () => {
  expect(await readWith({ nft: nftWith("firewalld"), "firewall-cmd": FAIL })).toEqual({
    firewall: { manager: "firewalld", chains: [] },
    unreadable: ["the zones of firewalld: firewall-cmd: broken"],
  });
});

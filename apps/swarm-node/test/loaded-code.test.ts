// A client command must start fast, and a worker must be small. One import of a value loads a whole
// package of the bundle.
import { readFileSync } from "node:fs";
import { dirname, resolve } from "node:path";
import { expect, it } from "vitest";

/**
 * The packages that a file loads at its start, also through other files. Without Node's own
 * modules.
 */
function packagesOf(entry: string): string[] {
  return modulesOf(entry).filter((name) => !name.startsWith("node:"));
}

function modulesOf(entry: string): string[] {
  const files = new Set([resolve(import.meta.dirname, "../../..", entry)]);
  const packages = new Set<string>();
  for (const file of files) {
    const imports = readFileSync(file, "utf8").matchAll(
      /^(?:import|export) (?!type )(?:[^";]+ from )?"(.+?)"/gm,
    );
    for (const [, name = ""] of imports) {
      if (name.startsWith(".")) files.add(resolve(dirname(file), name));
      else packages.add(name);
    }
  }
  return [...packages].sort();
}

it("a client command loads no code of a node", () => {
  expect(packagesOf("apps/swarm-node/src/cli/program.ts")).toEqual([
    "@waggle/client",
    "@waggle/client/internal",
    "@waggle/client/internal/images",
    "@waggle/node/internal",
    "@waggle/node/internal/host",
    "commander",
    "string-width",
  ]);
  expect(packagesOf("packages/node/src/internal-host.ts")).toEqual(["zod"]);
  expect(packagesOf("packages/node/src/internal.ts")).toEqual([]);
});

it("only a command with a context loads the code for SSH and TLS", () => {
  const remote = ["node:child_process", "node:tls"];
  const remoteOf = (entry: string) => modulesOf(entry).filter((name) => remote.includes(name));
  expect(remoteOf("packages/client/src/contexts/index.ts")).toEqual(remote);
  expect(remoteOf("packages/client/src/internal.ts")).toEqual([]);
});

it("the main entry point of the client loads no code of contexts", () => {
  const ofContexts = /^node:(fs|os|tls|child_process)/;
  const loaded = modulesOf("packages/client/src/index.ts");
  expect(loaded.filter((name) => ofContexts.test(name))).toEqual([]);
});

it("dial-stdio does not load the command line", () => {
  expect(packagesOf("apps/swarm-node/src/main.ts")).toEqual([]);
  expect(packagesOf("apps/swarm-node/src/remote/dial-stdio.ts")).toEqual([]);
});

it("a worker loads no code of a manager", () => {
  const ofManagers = (name: string): boolean => /^@waggle\/(raft|swarm-manager)/.test(name);
  expect(packagesOf("packages/node/src/manager/manager.ts").filter(ofManagers)).toContain(
    "@waggle/swarm-manager",
  );
  expect(packagesOf("packages/node/src/index.ts").filter(ofManagers)).toEqual([]);
});

import { spawnSync } from "node:child_process";
import { existsSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { ESLint } from "eslint";
import tseslint from "typescript-eslint";
import { expect, onTestFinished, test } from "vitest";
import { allowedImports, notSimulated } from "../import-rules.ts";

const root = resolve(import.meta.dirname, "..", "..");

const IMPORTS = "no-restricted-imports";
const LAYERS = "waggle/layers";
const GLOBALS = "no-restricted-globals";
const SYNTAX = "no-restricted-syntax";
const PROPERTIES = "no-restricted-properties";

const value = (from: string, name = "x"): string => `export { ${name} } from "${from}";`;
const type = (from: string): string => `import type { X } from "${from}"; export type Y = X;`;
const using = (expression: string): string => `export const x = ${expression};`;

const CASES = [
  ["raft-core/src", value("@waggle/simkit"), IMPORTS],
  ["raft-core/src", value("node:fs", "openSync"), IMPORTS],
  ["gossip-swim/src/core", type("@waggle/transport"), IMPORTS],
  ["engine-api/src/http", value("@waggle/swarm-manager"), IMPORTS],
  ["transport/src", value("@waggle/swarm-node"), IMPORTS],
  ["raft/src", value("@waggle/transport"), IMPORTS],
  ["raft/src", type("@waggle/transport"), "no rule"],
  ["raft/src", value("#simkit"), IMPORTS],
  ["raft/src/testing", value("#simkit"), "no rule"],
  ["node/src/peer", value("../manager/manager.ts"), LAYERS],
  ["node/src/peer/gossip", type("../../protocols/join/client.ts"), LAYERS],
  ["node/src/membership", using('import("../node.ts")'), LAYERS],
  ["node/src/system", value("../launch.ts"), LAYERS],
  ["node/src/engine", value("../metrics/server.ts"), LAYERS],
  ["node/src/launch.ts", value("./testing/host.ts"), LAYERS],
  ["swarm-manager/src/planner/volumes", type("../../control/api.ts"), LAYERS],
  ["swarm-manager/src/planner/updater", value("../volumes/pins.ts"), "no rule"],
  ["swarm-manager/src/features/volumes", value("../https/limits.ts"), LAYERS],
  ["swarm-manager/src/features/new-feature", using("1"), LAYERS],
  ["engine-api/src/lookups", type("../handlers/tasks.ts"), LAYERS],
  ["../apps/swarm-node/src/doctor", type("../cli/program.ts"), LAYERS],
  ["swarm-state/src/helpers", type("../swarm/objects/task.ts"), LAYERS],
  ["swarm-state/src/core", value("../swarm/limits.ts"), LAYERS],
  ["swarm-state/src/object-store/leases", type("../../swarm/store/store.ts"), LAYERS],
  ["swarm-state/src/swarm/work", value("../../object-store/row.ts"), LAYERS],
  ["node/src/new-folder", using("1"), LAYERS],
  ["node/src/testing", value("../launch.ts"), "no rule"],
  ["node/src/manager/raft", value("../../base/errors.ts"), "no rule"],
  ["node/src/worker", type("../manager/manager.ts"), LAYERS],
  ["node/src/manager", value("../worker/worker.ts"), LAYERS],
  ["node/src/member-files.ts", using("Date.now()"), PROPERTIES],
  ["node/src/worker", using("Date.now()"), PROPERTIES],
  ["raft-core/src", using("Date.now()"), GLOBALS],
  ["raft-core/src", using("setTimeout(() => undefined, 1)"), GLOBALS],
  ["raft-core/src", using("process.pid"), GLOBALS],
  ["raft-core/src", using("Math.random()"), PROPERTIES],
  ["node/src/base", using("setTimeout(() => undefined, 1)"), GLOBALS],
  ["node/src/peer/gossip", using("performance.now()"), GLOBALS],
  ["node/src/manager", using("Date.now()"), PROPERTIES],
  ["node/src/manager", using("new Date(0)"), "no rule"],
  ["node/src/membership", using("Math.random()"), PROPERTIES],
  ["node/src/protocols/doctor", using("AbortSignal.timeout(1)"), PROPERTIES],
  ["node/src/task-networks", value("node:fs/promises", "readFile"), IMPORTS],
  ["node/src/manager", value("node:timers/promises", "scheduler"), IMPORTS],
  ["node/src/base", value("node:os", "hostname"), IMPORTS],
  ["node/src/peer", value("node:dgram", "createSocket"), IMPORTS],
  ["node/src/peer", value("node:dns", "lookup"), IMPORTS],
  ["node/src/system", value("node:os", "hostname"), "no rule"],
  ["node/src/manager/dashboard/live-stream.ts", using("Date.now()"), "no rule"],
  ["node/src/protocols/doctor/serve-probes.ts", value("node:fs", "openSync"), "no rule"],
  ["node/src/task-networks/network-metrics.ts", value("../manager/manager.ts"), LAYERS],
  ["raft/src", 'export * from "./node.ts";', SYNTAX],
  ["raft/src", "export default 1;", SYNTAX],
  ["raft/src", using("Promise.resolve(1).then(Boolean, () => false)"), SYNTAX],
  ["raft/test", using("Promise.resolve(1).then(() => false, Boolean)"), SYNTAX],
  ["raft/src", using("[0, 1].filter(Boolean)"), "no rule"],
  ["raft/test", "export let x: any;", "@typescript-eslint/no-explicit-any"],
  ["raft/test", "export let x: Array<1>;", "@typescript-eslint/array-type"],
  ["raft/src", value("node:crypto", "randomUUIDv7"), "n/no-unsupported-features/node-builtins"],
].map(([path, source, rule], at) => ({
  file: path!.endsWith(".ts") ? `packages/${path}` : `packages/${path}/${at}.ts`,
  source: source!,
  rule,
}));

// These rules need no types. Loading the types of every package would take most of the time.
// The files of the cases do not exist, so the rules that need types are off.
const eslint = new ESLint({
  cwd: root,
  overrideConfig: [
    tseslint.configs.disableTypeChecked,
    { rules: { "waggle/file-handles": "off", "waggle/volume-fields": "off" } },
  ],
});

test.each(CASES)("$source in $file breaks $rule", async ({ file, source, rule }) => {
  const [result] = await eslint.lintText(source, { filePath: join(root, file) });
  const rules = result!.messages.map(({ ruleId, message }) => ruleId ?? message);
  expect(rules).toEqual(rule === "no rule" ? [] : [rule]);
});

test("the table contains all packages that it refers to", () => {
  for (const { values, types } of Object.values(allowedImports)) {
    for (const name of [...values, ...types]) expect(Object.keys(allowedImports)).toContain(name);
  }
});

test("each file that may use the machine without a port exists", () => {
  const missing = notSimulated.filter((file) => !existsSync(join(root, "packages/node/src", file)));
  expect(missing).toEqual([]);
});

test("two files may not import each other, even only for types", () => {
  const folder = mkdtempSync(join(tmpdir(), "waggle-cycle-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  writeFileSync(join(folder, "a.ts"), 'import type { B } from "./b.ts"; export type A = B[];');
  writeFileSync(join(folder, "b.ts"), 'import type { A } from "./a.ts"; export type B = A[];');
  const program = join(root, "node_modules/oxlint/bin/oxlint");
  const args = [program, "--config", join(root, ".oxlintrc.json")];
  const { status, stdout } = spawnSync(process.execPath, args, { cwd: folder, encoding: "utf8" });
  expect([status, stdout]).toEqual([1, expect.stringContaining("no-cycle")]);
});

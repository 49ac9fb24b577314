import { loadProject } from "@waggle/compose";
import { expect, test } from "vitest";
import { KEYS, type KeyRules } from "../../packages/compose/src/stack/keys.ts";
import type { ContainerEvent } from "../compare/compose/engines.ts";
import { historyOf } from "../compare/compose/history.ts";
import { ownProjects } from "../compare/compose/own-projects.ts";
import { firstOfEach } from "../compare/compose/run.ts";
import { judge } from "../compare/list.ts";

/** The keys that Compose cannot show on the Engine of Debian, by the reason. */
const NOT_COMPARED = {
  "Compose needs buildx for them":
    /\.build\.(additional_contexts|cache_to|dockerfile_inline|entitlements|no_cache_filter|platforms|privileged|secrets|ssh)\b/,
  "Compose needs Engine 28 for it": /\.volumes\.image$/,
  "Compose refuses them, or has no effect to compare":
    /\.(template_driver|generic_resources|reservations\.pids)$|^(secrets|configs)\.\*\.external$|^secrets\.\*\.content$/,
  "the probe describes process 1, which would be that of the machine": /\.pid$/,
  "Compose 5.5, the newest of conda-forge, lacks them":
    /^jobs$|\.(use_service_name_alias|pre_start\.entrypoint)$/,
  "the loader applies it": /\.profiles$/,
};

/** The paths of the keys that are carried out. With `part`, only those that it has. */
function* pathsOf(table: KeyRules, prefix: string, part?: object): Generator<string> {
  for (const [key, { result, keys, each }] of Object.entries(table)) {
    const value: unknown = part && (part as Record<string, unknown>)[key];
    if (result !== "done" || (part !== undefined && value === undefined)) continue;
    yield prefix + key;
    const inner = `${prefix}${key}.${each === undefined ? "" : "*."}`;
    const children =
      each === undefined ? [value].flat() : Object.values(value ?? { all: undefined });
    for (const child of children) {
      yield* pathsOf(keys ?? each ?? {}, inner, part && ((child ?? {}) as object));
    }
  }
}

test("each key that a deployment carries out is in a project of the comparison", async () => {
  const env = { STAND_IN: "a", BUSYBOX: "b", HOST_FOLDER: "/host" };
  const used = new Set<string>();
  for (const { folder: directory, name } of await ownProjects()) {
    const { model } = await loadProject({ directory, name, env });
    for (const path of pathsOf(KEYS, "", model)) used.add(path);
  }
  const missing = [...pathsOf(KEYS, "")].filter((path) => !used.has(path));
  const excuses = Object.values(NOT_COMPARED);
  expect(used.size).toBeGreaterThan(100);
  expect(
    missing.filter((path) => !excuses.some((excuse) => excuse.test(path))),
    "add them to lab/compare/compose/projects",
  ).toEqual([]);
});

test("a pattern with a notice explains a difference only if the notice was printed", () => {
  const silent = { path: "a", docker: "1", waggle: "2", printed: "deployed" };
  const told = { ...silent, printed: "./a is read-only" };
  expect(judge([silent, told], ["a = 1 -> 2 # read-only"]).unexplained).toEqual([silent]);
});

test("the history tells whether a service has stopped before its dependency got its signal", () => {
  const needs = { db: { condition: "service_started", required: true } } as const;
  const model = { services: { web: { command: null, entrypoint: null, depends_on: needs } } };
  const order = (...lines: string[]): unknown => {
    const events = lines.map((line, timeNano) => {
      const [ID, Action] = line.split(" ");
      return { Action, Actor: { ID, Attributes: {} }, timeNano } as ContainerEvent;
    });
    return historyOf("removal", events, ({ Actor }) => Actor.ID, model)["web.stops-before.db"];
  };
  expect(order("web kill", "web die", "db kill", "db die")).toBe("yes");
  expect(order("web kill", "db kill", "web die", "db die")).toBe("no");
});

test("a service counts as healthy from the first check that its new container has passed", () => {
  const needs = { db: { condition: "service_healthy", required: true } } as const;
  const model = { services: { web: { command: null, entrypoint: null, depends_on: needs } } };
  const order = (...lines: string[]): unknown => {
    const events = lines.map((line, timeNano) => {
      const [ID, Action, exitCode] = line.split(" ");
      return { Action, Actor: { ID, Attributes: { exitCode } }, timeNano } as ContainerEvent;
    });
    return historyOf("start", events, ({ Actor }) => Actor.ID, model)["web.starts-after.db"];
  };
  expect(order("db start", "db exec_die 1", "db exec_die 0", "web start")).toBe("yes");
  expect(order("db start", "db exec_die 1", "web start", "db exec_die 0")).toBe("no");
  expect(order("db exec_die 0", "web start")).toBeUndefined();
});

test("a difference is left out if it repeats, or follows from a container that has ended", () => {
  const differences = [
    ["start.web.sees.mtu", "1500", "1450"],
    ["crash.web.sees.mtu", "1500", "1450"],
    ["crash.db.state", '"exited 137"', '"running"'],
    ["crash.db.sees.user", "nothing", "root"],
    ["crash.web.reaches.name.db", "no", "db"],
    ["crash.web.reaches.name.cache", "cache", "no"],
  ].map(([path = "", docker = "", waggle = ""]) => ({ path, docker, waggle }));
  expect(firstOfEach(differences).map(({ path }) => path)).toEqual([
    "start.web.sees.mtu",
    "crash.db.state",
    "crash.web.reaches.name.cache",
  ]);
});

test("missing marks are left out only for the folder that the service could never write to", () => {
  const differences = [
    ["start.web.sees.files./code.writable", '"yes"', '"no"'],
    ["crash.web.keeps./code", '"start-web"', "nothing"],
    ["crash.web.keeps./data", '"start-web"', "nothing"],
    ["crash.db.keeps./code", '"start-db"', "nothing"],
  ].map(([path = "", docker = "", waggle = ""]) => ({ path, docker, waggle }));
  expect(firstOfEach(differences)).toEqual(differences.toSpliced(1, 1));
});

import { afterEach, expect, test, vi } from "vitest";
import { tables as allTables } from "../../packages/engine-api/src/json/record.ts";
import { fileSpecs } from "../../packages/engine-api/src/objects/file-spec.ts";
import { networkSpec } from "../../packages/engine-api/src/objects/network-spec.ts";
import { nodeSpec } from "../../packages/engine-api/src/objects/node.ts";
import { serviceSpec } from "../../packages/engine-api/src/objects/service-spec.ts";
import * as requests from "../../packages/engine-api/src/objects/swarm-requests.ts";
import { readCustomRoot } from "../../packages/engine-api/src/objects/swarm-spec.ts";
import "@waggle/engine-api";
import { compare, flatten } from "../compare/facts.ts";
import { judge, parseList } from "../compare/list.ts";
import { merge, serviceWith } from "../compare/objects.ts";
import * as samples from "../compare/samples.ts";

/** Docker Swarm has no such requests. */
const NOT_OF_SWARM =
  /^(Exec|Recovery|Backup|Plan|Rebalance|Stack|Deploy|Acme|User|Invite|OneOff|Alert|Variable|Offsite)/;

/** Docker Swarm has no such fields. */
const OWN_FIELDS =
  /^(ContainerSpec\.(Bundle|ImageCopy|Privileged|HostPID|Devices)$|PortConfig\.HostIP$|SwarmSpec\.(ExpectBackup|PinVolumes|TrustedProxies)$|(SwarmSpec|InitRequest)\.EncryptNetworks$|(DeviceMapping|ImageCopy|TrustedProxies)\.)/;

afterEach(() => vi.restoreAllMocks());

test("each field of the API's tables has a sample", () => {
  const tables = allTables
    .filter(({ name }) => !NOT_OF_SWARM.test(name))
    .map((codec) => ({ name: codec.name, codec, read: vi.spyOn(codec, "read") }));
  const single = (kind: keyof typeof samples.SINGLE, base = {}) =>
    Object.entries(samples.SINGLE[kind]).map(([path, value]) => merge(base, { [path]: value }));
  const sent = [
    [serviceSpec, [...samples.SERVICES, ...single("service", serviceWith("single"))]],
    [networkSpec, [...samples.NETWORKS, samples.INGRESS, ...single("network")]],
    [fileSpecs.secret, [...samples.FILES, ...single("secret")]],
    [fileSpecs.config, samples.FILES],
    [nodeSpec, [samples.NODE]],
    [{ read: readCustomRoot }, single("swarm")],
    [requests.initRequest, [samples.INIT, samples.RECOVER]],
    [requests.joinRequest, [samples.JOIN]],
    [requests.unlockRequest, [samples.UNLOCK]],
  ] as const;
  for (const [codec, bodies] of sent) {
    for (const body of bodies) {
      try {
        codec.read(body, "");
      } catch (error) {
        expect(error).toHaveProperty("status");
      }
    }
  }
  const untried = tables.flatMap(({ name, codec, read }) => {
    const tried = read.mock.calls.flatMap(([json]) => Object.keys(json ?? {}));
    const fields = [...codec.outcomes.keys()].filter((field) => !tried.includes(field));
    return fields.map((field) => `${name}.${field}`).filter((path) => !OWN_FIELDS.test(path));
  });
  expect(tables.length).toBeGreaterThan(40);
  expect(untried, "add them to lab/compare/samples.ts").toEqual([]);
});

const differences = (docker: object, waggle: object) =>
  compare(new Map(flatten("a", docker)), new Map(flatten("a", waggle)));

test("an empty value differs only if Waggle lacks it", () => {
  expect(differences({ theirs: {} }, { ours: {} })).toEqual([
    { path: "a.theirs", docker: "{}", waggle: "nothing" },
  ]);
  expect(differences({ list: [{ n: 1 }] }, { list: [{ n: 0 }], more: 1 })).toEqual([
    { path: "a.list.0.n", docker: "1", waggle: "0" },
    { path: "a.more", docker: "nothing", waggle: "1" },
  ]);
});

test("answers with different statuses are one difference", () => {
  expect(differences({ status: 201, ID: "x" }, { status: 501, message: "no" })).toEqual([
    { path: "a.status", docker: "201", waggle: "501" },
  ]);
});

test("the page explains only what its patterns for this Engine match", () => {
  const page = "a.d\n<!-- seen\na.{b,c} = 1 -> 2\n20-24: a.d\n28-: gone.*\n-->";
  const found = differences({ b: 1, c: 1, d: 1 }, { b: 2, c: 3, d: 2 });
  expect(judge(found, parseList(page, 28))).toEqual({
    unexplained: found.slice(1),
    unused: ["gone.*"],
  });
  expect(judge(found, parseList(page, 20))).toEqual({ unexplained: [found[1]], unused: [] });
});

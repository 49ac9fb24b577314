import { type NetworkSpec, STATE_VERSION, type SwarmStore } from "@waggle/swarm-state";
import { beforeEach, describe, expect, test } from "vitest";
import { type ControlApi, initialiseCluster, type NewClusterSettings } from "../../../src/index.ts";
import { openControl, refused, rejection } from "../../support/control.ts";
import { createIds, idOf } from "../../support/samples.ts";

let store: SwarmStore;
let api: ControlApi;

beforeEach(() => {
  ({ store, api } = openControl());
});

describe("the cluster", () => {
  const found = (settings: NewClusterSettings = {}) =>
    initialiseCluster(store, {
      ...settings,
      node: { id: idOf("m1"), raftId: 1, address: "10.0.0.1:1", availability: "active" },
      newId: createIds(),
    });

  test("is created once, with its first manager", async () => {
    expect((await rejection(api.getCluster())).code).toBe("not-found");
    const cluster = await found();
    expect(cluster.joinSecrets.worker).not.toBe(cluster.joinSecrets.manager);
    expect(await api.getCluster()).toEqual(cluster);
    expect((await api.getNode(idOf("m1"))).node.manager).toEqual({
      raftId: 1,
      stateVersion: STATE_VERSION,
      address: "10.0.0.1:1",
    });
    expect((await rejection(found())).code).toBe("failed-precondition");
  });

  test("takes the subnets of its networks from its address pool", async () => {
    await found({ addressPool: { subnets: ["10.60.0.0/16"], networkBits: 26 } });
    const spec: NetworkSpec = {
      name: "front",
      labels: {},
      driver: { name: "overlay", options: {} },
      internal: false,
      attachable: false,
      ingress: false,
      addressing: undefined,
    };
    expect(await api.createNetwork({ spec })).toMatchObject({ subnet: "10.60.0.0/26" });
  });

  test.each([
    [["10.50.0.0/30"], 26, "address pool 10.50.0.0/30 is smaller than one subnet of 26 bits"],
    [["10.0.0.0/8", "10.1.0.0/16"], 24, "address pool 10.1.0.0/16 overlaps another one"],
    [["127.0.0.0/16"], 24, "address pool 127.0.0.0/16 has loopback addresses"],
    [["fd00::/64"], 24, /^invalid address pool fd00::\/64/],
    [["10.0.0.0/8"], 31, /^the subnets of networks cannot have 31 bits/],
  ])("is not created with the address pool %j, %i", async (subnets, networkBits, message) => {
    const error = await rejection(found({ addressPool: { subnets, networkBits } }));
    expect(error).toMatchObject({ code: "invalid-argument" });
    expect(error.message).toMatch(message);
    expect(store.view().count("cluster")).toBe(0);
  });

  test("gets other secrets when they are rotated, and keeps its name", async () => {
    const { version, spec, joinSecrets } = await found();
    const rotate = { workerToken: true, managerToken: false };
    const rotated = await api.updateCluster({
      version,
      spec: { ...spec, taskHistoryLimit: 2 },
      rotate,
    });
    expect(rotated.spec.taskHistoryLimit).toBe(2);
    expect(rotated.joinSecrets.worker).not.toBe(joinSecrets.worker);
    expect(rotated.joinSecrets.manager).toBe(joinSecrets.manager);
    expect(await refused(api.updateCluster({ version, spec, rotate }))).toBe(
      "out-of-sequence: update out of sequence",
    );
    const renamed = { ...spec, name: "other" };
    expect(
      (await rejection(api.updateCluster({ version: rotated.version, spec: renamed, rotate })))
        .code,
    ).toBe("invalid-argument");
  });
});

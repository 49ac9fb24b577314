import assert from "node:assert/strict";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { Admission } from "../../src/core/admission.ts";
import { addressesIn, servingMembers } from "../../src/core/directory.ts";
import { HostResources } from "../../src/core/host-resources.ts";
import { NetworkModel } from "../../src/core/model.ts";
import { contentOf, identityOf, type Resource } from "../../src/core/resource.ts";
import { finish, type Steps } from "../../src/core/steps.ts";
import type { Member, NetworkChange, NetworkService, OverlayNetwork } from "../../src/index.ts";
import { config } from "../support/core.ts";

const HOSTS = ["192.0.2.2", "192.0.2.3"];
const keyOf = (letter: string): string => `${letter.repeat(42)}A=`;
const MEMBER_IDS = ["1", "2", "3", "4", "5", "6", "7", "8"];
const networkId = fc.constantFrom("1", "2", "3");
const networkIds = fc.subarray(["1", "2", "3"], { minLength: 1 });
const serviceId = fc.constantFrom("a", "a", "b");

const network = (id: fc.Arbitrary<string>): fc.Arbitrary<OverlayNetwork> =>
  fc
    .record({
      id,
      routingOnly: fc.boolean(),
      isolated: fc.boolean(),
      encrypted: fc.boolean(),
      hasIpv6: fc.boolean(),
    })
    .map(({ hasIpv6, ...rest }) => ({
      ...{ ...rest, vxlanId: Number(rest.id), internal: false },
      ...{ subnet: `10.0.${rest.id}.0/24`, address: `10.0.${rest.id}.1` },
      ...(hasIpv6 && { ipv6Subnet: `fd00:${rest.id}::/64` }),
    }));

/** Members take each other's addresses, and share hosts. */
const member: fc.Arbitrary<Member> = fc
  .record({
    ...{ id: fc.constantFrom(...MEMBER_IDS), host: fc.constantFrom(...HOSTS, undefined) },
    ...{ serviceId, ready: fc.boolean(), standby: fc.boolean(), directNetworkId: networkId },
    ...{ networkIds, last: fc.integer({ min: 10, max: 25 }) },
  })
  .map(({ networkIds: ids, last, ...rest }) => ({
    ...{ ...rest, names: [], replica: rest.id, hostKey: keyOf(rest.host === HOSTS[0] ? "B" : "C") },
    addresses: ids.map((id) => ({ networkId: id, address: `10.0.${id}.${last}` })),
  }));

const service: fc.Arbitrary<NetworkService> = fc
  .record({
    ...{ id: serviceId, networkIds, last: fc.constantFrom(5, 6, 7), via: networkId },
    ...{ ports: fc.subarray([80, 81, 82], { maxLength: 2 }), hasSiblings: fc.boolean() },
    exemptFromIsolation: fc.boolean(),
  })
  .map(({ id, networkIds: ids, last, via, ports, hasSiblings, exemptFromIsolation }) => ({
    id,
    exemptFromIsolation,
    addresses: ids.map((at) => ({ networkId: at, virtualIp: `10.0.${at}.${last}`, names: [] })),
    ports: ports.map((publishedPort) => ({
      protocol: "tcp",
      publishedPort,
      targetPort: last,
      networkId: via,
    })),
    ...(hasSiblings && { siblingGroup: 1, callsFromVirtualIp: true }),
  }));

const changesOf = <T>(item: fc.Arbitrary<T>, id: fc.Arbitrary<string>) =>
  fc.record({ put: fc.array(item, { maxLength: 3 }), remove: fc.array(id, { maxLength: 1 }) });
const members = changesOf(member, fc.constantFrom(...MEMBER_IDS));

const start: fc.Arbitrary<NetworkChange> = fc.record({
  networks: fc.record({ put: fc.tuple(...["1", "2", "3"].map((id) => network(fc.constant(id)))) }),
  members: fc.record({ put: fc.array(member, { minLength: 8 }) }),
  services: fc.record({ put: fc.tuple(service, service) }),
});

const step = fc.oneof(
  fc.record({ change: fc.record({ members }) }),
  fc.record({ toggled: fc.subarray(MEMBER_IDS, { maxLength: 4 }) }),
  fc.record({ host: fc.constantFrom(...HOSTS), isLost: fc.boolean() }),
  fc.record({
    change: fc.record(
      {
        members,
        networks: changesOf(network(networkId), networkId),
        services: changesOf(service, serviceId),
      },
      { requiredKeys: [] },
    ),
  }),
);

function createHost(lostHosts: Iterable<string> = []) {
  const model = new NetworkModel();
  const admission = new Admission(model);
  const wanted = new HostResources({ ...config, publicKey: keyOf("D") }, model, () => []);
  for (const host of lostHosts) wanted.noteLost(host, true);
  function* apply(change: NetworkChange): Steps<void> {
    yield* wanted.update(yield* admission.apply(change));
  }
  return { model, wanted, apply };
}

function contentsOf({ resources }: HostResources): Map<string, string> {
  return new Map(Array.from(resources, ([identity, each]) => [identity, contentOf(each)]));
}

/** The sorted targets of each balancer, and all other resources. A gap has the target "none". */
function withoutIndexes(contents: ReadonlyMap<string, string>): Record<string, string> {
  const result: Record<string, string> = {};
  const counts = new Map<string, number>();
  for (const [identity, content] of contents) {
    const balancer = /^(element \w+_targets6? \S+) \. \d+$/.exec(identity)?.[1];
    if (balancer === undefined) result[identity] = content;
    else counts.set(balancer, (counts.get(balancer) ?? 0) + 1);
  }
  for (const [balancer, length] of counts) {
    const targets = Array.from(
      { length },
      (_, at) => contents.get(`${balancer} . ${at}`) ?? "none",
    );
    result[balancer] = targets.sort().join();
  }
  return result;
}

/** Applies the changes to `kernel`, which must have the earlier version of each. */
function follow(kernel: Map<string, string>, { resources }: HostResources): void {
  const textOf = (resource: Resource | undefined) => resource && contentOf(resource);
  for (const { before, after } of finish(resources.takeChanges())) {
    const identity = identityOf((after ?? before)!);
    if (kernel.get(identity) !== textOf(before)) throw new Error(`${identity} was different`);
    if (after === undefined) kernel.delete(identity);
    else kernel.set(identity, contentOf(after));
  }
}

test("after each change, the resources equal those computed from scratch", async () => {
  const property = fc.property(start, fc.array(step, { minLength: 10 }), (first, steps) => {
    const { model, wanted, apply } = createHost();
    const directory = { model, isReady: (each: Member) => wanted.isReady(each) };
    const kernel = new Map<string, string>();
    const lostHosts = new Set<string>();
    for (const each of [{ change: first }, ...steps]) {
      if ("change" in each) finish(apply(each.change));
      else if ("toggled" in each) {
        const put = each.toggled.flatMap((id) => model.members.get(id) ?? []);
        finish(apply({ members: { put: put.map((old) => ({ ...old, ready: !old.ready })) } }));
      } else {
        lostHosts[each.isLost ? "add" : "delete"](each.host);
        finish(wanted.setLost(each.host, each.isLost));
      }
      follow(kernel, wanted);
      assert.deepEqual(kernel, contentsOf(wanted));

      const fresh = createHost(lostHosts);
      finish(
        fresh.apply({
          networks: { put: [...model.networks.values()] },
          members: { put: [...model.members.values()] },
          services: { put: [...model.services.values()] },
        }),
      );
      const found = withoutIndexes(kernel);
      assert.deepEqual(found, withoutIndexes(contentsOf(fresh.wanted)));

      for (const { id, addresses } of model.services.values()) {
        for (const { networkId: at, virtualIp } of addresses) {
          if (!model.networks.has(at)) continue;
          const takesStandby = model.networks.get(at)?.routingOnly !== true;
          const serving = servingMembers(directory, id).filter(
            ({ ready }) => ready || takesStandby,
          );
          const targets = addressesIn(at, serving).sort();
          expect(found[`element vip_targets ${virtualIp}`] ?? "").toBe(targets.join());
          expect(Number(found[`balancer vip-${virtualIp}`] ?? 0)).toBe(targets.length);
        }
      }
    }
  });
  await fc.assert(property, { numRuns: 20, seed: Number(process.env["TEST_SEED"] ?? 1) });
});

const task = (at: number, ready: boolean): Member => ({
  ...{ id: String(at), host: HOSTS[0], serviceId: "a", names: [], ready },
  addresses: [{ networkId: "1", address: `10.0.${1 + (at >> 8)}.${at & 255}` }],
});

function hostWith(replicas: number): ReturnType<typeof createHost> {
  const host = createHost();
  const own = { id: "1", vxlanId: 1, subnet: "10.0.0.0/16", address: "10.0.0.1", internal: false };
  const addresses = [{ networkId: "1", virtualIp: "10.0.0.5", names: [] }];
  finish(
    host.apply({
      networks: { put: [own] },
      members: { put: Array.from({ length: replicas }, (_, at) => task(at, true)) },
      services: { put: [{ id: "a", addresses, ports: [], siblingGroup: 1 }] },
    }),
  );
  finish(host.wanted.resources.takeChanges());
  return host;
}

test("replacing a task takes as many steps with 500 replicas as with 10", () => {
  const [few, many] = [10, 500].map((replicas) => {
    const { apply, wanted } = hostWith(replicas);
    return [
      { put: [task(3, false)] },
      { put: [task(999, false)] },
      { put: [task(999, true)] },
      { remove: ["3"] },
    ].map((change) => [...apply({ members: change }), ...wanted.resources.takeChanges()].length);
  });
  expect(many).toEqual(few);
});

test("a caller may change a member and pass it again", () => {
  const { apply, wanted } = hostWith(1);
  const reused = { ...task(1, true) };
  finish(apply({ members: { put: [reused] } }));
  reused.ready = false;
  finish(apply({ members: { put: [reused] } }));
  expect(withoutIndexes(contentsOf(wanted))["element vip_targets 10.0.0.5"]).toBe("10.0.1.0");
});

test("the next process keeps the indexes of targets", () => {
  const earlier = hostWith(5);
  finish(earlier.apply({ members: { remove: ["1"] } }));
  const { apply, wanted } = createHost();
  wanted.adopt(Array.from(earlier.wanted.resources, ([, resource]) => resource));
  const { networks, members: tasks, services } = earlier.model;
  finish(
    apply({
      networks: { put: [...networks.values()] },
      members: { put: [...tasks.values()] },
      services: { put: [...services.values()] },
    }),
  );
  expect(contentsOf(wanted)).toEqual(contentsOf(earlier.wanted));
});

import type { Network, NetworkSpec, Transaction } from "@waggle/swarm-state";
import { networkSchema, record } from "@waggle/swarm-state/schema";
import { parseSubnet } from "../../addressing/ipv4.ts";
import type { WriteMethods } from "../../control/method.ts";
import { draftNetwork } from "../../control/methods/network.ts";
import { validateNetwork } from "../../control/validate/network.ts";
import { invalid, precondition } from "../../errors.ts";
import { anyText } from "../../requests.ts";
import { requireObject } from "../../require.ts";
import { findIngress } from "../../rules/endpoints/ingress.ts";
import type { IngressWrites } from "./api.ts";

/**
 * `grow-ingress` asks the address pool for a subnet with this many times the current number of
 * addresses. If the pool has none that large, the new subnet is smaller.
 */
const INGRESS_GROWTH_FACTOR = 4;

export const ingressWrites: WriteMethods<IngressWrites> = {
  growIngress: {
    request: record<Parameters<IngressWrites["growIngress"]>[0]>({ subnet: anyText }),
    answer: networkSchema,
    run: async ({ store, newId }, { subnet }) => {
      const id = newId();
      await store.update((tx) => replaceIngress(tx, id, subnet));
      return requireObject(store.view(), "network", id);
    },
  },
};

function replaceIngress(tx: Transaction, id: string, subnet: string): void {
  const old = findIngress(tx);
  if (old === undefined) {
    throw precondition(
      "the swarm has no ingress network yet. Nothing changed. The first route or published port creates it",
    );
  }
  // Both networks exist for a while, so the new one cannot have the user's old subnets.
  const addressing = subnet === "" ? undefined : { subnet };
  const spec: NetworkSpec = { ...old.spec, addressing, ipv6Subnet: undefined };
  validateNetwork(spec);
  if (subnet !== "" && sizeOf({ subnet }) < sizeOf(old)) {
    throw invalid(`subnet ${subnet} is smaller than the current ${old.subnet}. Nothing changed`);
  }
  const next = draftNetwork(tx, id, spec, sizeOf(old) * INGRESS_GROWTH_FACTOR);
  if (subnet === "" && sizeOf(next) <= sizeOf(old)) {
    throw precondition(
      `the swarm's address pool has no free subnet that is larger than ${old.subnet}. Nothing changed. Give one outside of the pool with --subnet`,
    );
  }
  const name = `${old.spec.name}-retired-${old.id.slice(0, 6)}`;
  tx.update({ ...old, spec: { ...old.spec, name }, isRetired: true });
  tx.create<Network>({ ...next, overIpv6: old.overIpv6 });
}

function sizeOf({ subnet }: Pick<Network, "subnet">): number {
  return parseSubnet(subnet)?.size ?? 0;
}

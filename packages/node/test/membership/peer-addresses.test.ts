import { expect, it } from "vitest";
import { PeerAddresses } from "../../src/membership/peer-addresses.ts";

const HOSTS = ["10.0.0.1", "10.0.0.2", "10.0.0.3"];

function seedsOf(triesOneSeed: boolean): () => string[] {
  const peers = new PeerAddresses({
    nodeId: "worker",
    given: [],
    managers: () => HOSTS.map((host) => ({ nodeId: host, address: `${host}:2377` })),
    nodes: () => [],
    announcedBy: () => undefined,
    triesOneSeed,
  });
  return () => peers.seeds([]).map(({ host }) => host);
}

it("a worker of a large swarm asks one manager for the members, and all if that fails", () => {
  const seeds = seedsOf(true);
  expect(seeds()).toEqual(["10.0.0.1"]);
  expect(seeds()).toEqual(HOSTS);
});

it("other nodes ask all managers at once", () => {
  expect(seedsOf(false)()).toEqual(HOSTS);
});

import { expect, test } from "vitest";
import { readLeases } from "../../src/protocols/leases/lease-file.ts";

/** The files of the node that holds a lease, and of the standby node that renews it. */
const FILES = [
  '{"format":"waggle-leases","version":1,"grants":[{"id":"anl3ocxby50342cmezkpjc0aq","volume":"shop_data","standby":{"nodeId":"7vz56yqb2z923iwpx6m8jiug8","address":"10.88.0.2:2377"}}],"renewals":[]}',
  '{"format":"waggle-leases","version":1,"grants":[],"renewals":[{"id":"anl3ocxby50342cmezkpjc0aq","holderId":"1ule3cf0xolgtfgchjclgf29c","isRevoked":false}]}',
];

test.each(FILES)("a node reads the leases that 9127566 has stored (%#)", async (text) => {
  const platform = { disk: { read: () => Promise.resolve(text) } };
  const context = { dataDirectory: "/data", platform, logger: console };
  const { grants, renewals } = JSON.parse(text) as Record<string, object[]>;
  const leases = await readLeases(context as unknown as Parameters<typeof readLeases>[0]);
  expect(leases).toMatchObject({ grants, renewals });
});

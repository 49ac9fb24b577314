import { createCertificateRequest, readCertificate } from "@waggle/swarm-identity";
import { expect, it } from "vitest";
import { overNewConnection } from "../../../src/peer/rpc/client.ts";
import { type Caller, serveRenewal } from "../../../src/protocols/certificates/server.ts";
import { systemPlatform } from "../../../src/system/platform.ts";
import { createMemoryPair } from "../../support/memory-pair.ts";
import { LocalSwarm } from "./local-swarm.ts";

const { clock } = systemPlatform;

/** Sends a call as 0.30.0 does: with its name in the request too. */
async function call(
  swarm: LocalSwarm,
  caller: Caller,
  request: { type: string } & Record<string, unknown>,
) {
  const { near, far } = await createMemoryPair();
  serveRenewal(far, caller, swarm.manager, clock);
  return overNewConnection(() => Promise.resolve(near), clock, {})(request.type, request);
}

it("a caller without a certificate can only ask for its first one", async () => {
  const swarm = await LocalSwarm.start();
  const nodeId = await swarm.register();
  const promotion = { raftId: 2, address: "a:1", stateVersion: 1 };
  for (const type of ["refresh", "complete-promotion", "retire-member"]) {
    await expect(call(swarm, "new", { type, ...promotion })).rejects.toThrow("needs a certificate");
  }
  await expect(call(swarm, "new", { type: "issue", nodeId })).rejects.toMatchObject({
    code: "invalid-argument",
  });
  const { request } = createCertificateRequest();
  const answer = (await call(swarm, "new", { type: "issue", nodeId, request })) as {
    certificate: { chain: string };
  };
  expect(readCertificate(answer.certificate.chain).nodeId).toBe(nodeId);
});

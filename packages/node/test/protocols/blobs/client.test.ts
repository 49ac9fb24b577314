import { TransportError } from "@waggle/transport";
import { expect, test } from "vitest";
import { createRemoteReplica } from "../../../src/protocols/blobs/client.ts";
import { LinkDelay } from "../../../src/protocols/blobs/link-delay.ts";
import { systemClock } from "../../../src/system/clock.ts";

test("a dial that runs out of time names the address that does not answer", async () => {
  const dial = () => Promise.reject(new TransportError("aborted", "the dial was aborted"));
  const dialer = {
    network: { dial, clock: systemClock },
    gossip: { addressOf: () => undefined },
    linkDelay: new LinkDelay(systemClock),
  };
  const replica = createRemoteReplica(dialer, { nodeId: "one", address: "192.0.2.1:2377" });
  const blob = { digest: `sha256:${"0".repeat(64)}` };
  await expect(replica.read(blob, 0, new AbortController().signal)).rejects.toThrow(
    "no answer from 192.0.2.1:2377 within 3 s",
  );
  await expect(replica.read(blob, 0, AbortSignal.abort())).rejects.toThrow("the dial was aborted");
});

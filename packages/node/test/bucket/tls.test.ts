import { createServer } from "node:https";
import { createHostAuthority, issueHostCertificate } from "@waggle/swarm-identity";
import { expect, test, vi } from "vitest";
import { Bucket, systemClock as clock } from "../../src/internal-backups.ts";
import { accessTo, listen, storage } from "./scripted.ts";

const authority = createHostAuthority("Ours");

test.each([
  ["our authority", authority, "127.0.0.1", undefined],
  ["no authority", undefined, "127.0.0.1", "--ca-file"],
  ["another authority", createHostAuthority("Theirs"), "127.0.0.1", "--ca-file"],
  ["a wrong name", authority, "s3.test", "Check the endpoint's name"],
])("a private certificate, with %s", async (_, trusted, host, advice) => {
  const { certificate: cert, key } = issueHostCertificate(authority, host);
  const port = await listen(createServer({ cert, key }, storage()));
  const access = { ...accessTo(`https://127.0.0.1:${port}`), caCertificate: trusted?.certificate };
  const [onRetry, { signal }] = [vi.fn(), new AbortController()];
  const write = new Bucket({ access, clock, signal, onRetry }).put("one", Buffer.from("1"));
  await (advice === undefined ? write : expect(write).rejects.toThrow(advice));
  expect(onRetry).not.toHaveBeenCalled();
});

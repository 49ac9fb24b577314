import { X509Certificate } from "node:crypto";
import { expect, test } from "vitest";
import { createAuthority, crossSignAuthority, type Authority } from "../src/authority.ts";
import { createCertificateRequest } from "../src/certificate-request.ts";
import type { IdentityErrorCode } from "../src/errors.ts";
import { issueCertificate, type IssueOptions } from "../src/node-certificate.ts";
import { verifyPeer, type VerifyOptions } from "../src/verify.ts";

const DAY_MS = 24 * 3_600_000;
const nowMs = Date.now();
const node = { organization: "swarm-1", role: "swarm-worker", nodeId: "node-1" };
const [first, second, third, stranger] = Array.from({ length: 4 }, () =>
  createAuthority(nowMs - 200 * DAY_MS),
) as [Authority, Authority, Authority, Authority];
const authorities = [first.certificate];

function issue(authority: Authority, options: Partial<IssueOptions> = {}): string {
  return issueCertificate(authority, createCertificateRequest().request, { ...node, ...options });
}

function expectRefusal(code: IdentityErrorCode, chain: string, options: Partial<VerifyOptions>) {
  expect(verifyPeer(chain, { authorities, ...options })).toMatchObject({
    name: "IdentityError",
    code,
  });
}

test("a peer must have the expected organization, role and id", () => {
  const chain = issue(first);
  const { organization, nodeId } = node;
  const roles = ["swarm-manager", "swarm-worker"];
  expect(verifyPeer(chain, { authorities, organization, roles, nodeId })).toMatchObject(node);
  expectRefusal("wrong-peer", chain, { organization: "swarm-2" });
  expectRefusal("wrong-peer", chain, { roles: ["swarm-manager"] });
  expectRefusal("wrong-peer", chain, { roles: [] });
  expectRefusal("wrong-peer", chain, { nodeId: "node-2" });
});

test("a peer of another authority is untrusted, also one with the same name", () => {
  expectRefusal("untrusted", issue(stranger), {});
  expectRefusal("untrusted", issue(first), { authorities: [] });
  expectRefusal("untrusted", issue(stranger) + first.certificate, {});
  expectRefusal("bad-certificate", "", {});
  expect(verifyPeer([], { authorities })).toMatchObject({
    message: expect.stringMatching(/did not send one/) as string,
  });
  expectRefusal("bad-authority", issue(first), { authorities: ["x"] });
});

test("an expired certificate is accepted only on request, and never from another authority", () => {
  const expired = { nowMs: nowMs - 100 * DAY_MS };
  expectRefusal("expired", issue(first, expired), {});
  expect(verifyPeer(issue(first, expired), { authorities, allowExpired: true })).toMatchObject(
    node,
  );
  // OpenSSL reports this certificate as expired, too.
  expectRefusal("untrusted", issue(stranger, expired), { allowExpired: true });
});

test("a certificate from the future names both clocks", () => {
  const chain = issue(first, { nowMs: Date.UTC(2030, 0, 1, 1) });
  const error = verifyPeer(chain, { authorities, nowMs: Date.UTC(2029, 0) });
  expect(error).toMatchObject({
    message: expect.stringMatching(
      /node-1 is valid from 2030-01-01T00:00:00Z on.* 2029-01-01T00:00:00Z/,
    ) as string,
  });
  expect(error).toMatchObject({ code: "not-yet-valid" });
});

test("clocks may differ by an hour", () => {
  expect(verifyPeer(issue(first), { authorities, nowMs: nowMs - 3_500_000 })).toMatchObject(node);
});

test("the dates of the authority count, too", () => {
  const late = { authorities, nowMs: nowMs + 30 * 365 * DAY_MS };
  expect(verifyPeer(issue(first), late)).toMatchObject({
    message: expect.stringMatching(/node-1 expired/) as string,
  });
  const old = createAuthority(nowMs - 21 * 365 * DAY_MS);
  const bridge = crossSignAuthority(old, first.certificate);
  const error = verifyPeer(issue(first) + bridge, { authorities: [old.certificate] });
  expect(error).toMatchObject({
    message: expect.stringMatching(/its authority expired/) as string,
  });
});

const secondByFirst = crossSignAuthority(first, second.certificate);
const thirdBySecond = crossSignAuthority(second, third.certificate);

test.each([
  ["first", [first], "first", true],
  ["first", [second], "first", false],
  ["second", [first], "second", false],
  ["second", [second], "second", true],
  ["second + cross-signed", [first], "second", true],
  ["second + cross-signed", [second], "second", true],
  ["second + cross-signed", [stranger], "second", false],
  ["third + both cross-signed", [first], "third", true],
  ["third + both cross-signed", [second], "third", true],
  ["third + both cross-signed", [third], "third", true],
  ["third + the wrong cross-signed", [first], "third", false],
] as const)("certificate of %s, trust in %o", (chain, trusted, _signer, isTrusted) => {
  const chains = {
    first: issue(first),
    second: issue(second),
    "second + cross-signed": issue(second) + secondByFirst,
    "third + both cross-signed": issue(third) + thirdBySecond + secondByFirst,
    "third + the wrong cross-signed": issue(third) + secondByFirst,
  };
  const roots = trusted.map(({ certificate }) => certificate);
  if (isTrusted) expect(verifyPeer(chains[chain], { authorities: roots })).toMatchObject(node);
  else expectRefusal("untrusted", chains[chain], { authorities: roots });
});

test("a node cannot sign certificates for others", () => {
  const { request, key } = createCertificateRequest();
  const member = issueCertificate(first, request, node);
  // The member signs with its own key, under the name of the authority.
  const forged = issue({ certificate: stranger.certificate, key: stranger.key });
  expectRefusal("untrusted", forged + member, {});
  expect(() => issue({ certificate: member, key })).toThrow(/may not sign/);
});

test("certificates in a chain beyond the limit are ignored", () => {
  const filler = Array.from({ length: 5 }, () => secondByFirst).join("");
  expectRefusal("untrusted", issue(stranger) + filler + first.certificate, {});
  const objects = [new X509Certificate(issue(first))];
  expect(verifyPeer(objects, { authorities })).toMatchObject(node);
});

import { domainToASCII } from "node:url";
import type { AcmeJson, CertificateJson } from "@waggle/client";
import { endpoints } from "@waggle/client/internal/endpoints";
import type { AcmeRequest, CertificateView } from "@waggle/swarm-manager";
import { requireControl } from "../control/control.ts";
import { EngineApiError } from "../errors.ts";
import { readJson } from "../http/body.ts";
import { empty, type Exchange, json, type JsonReply } from "../http/exchange.ts";
import { field, record } from "../json/record.ts";
import { toOptionalTime, toTime } from "../json/times.ts";
import { flag, zeroAsAbsent, text } from "../json/values.ts";
import type { Router } from "../server/router.ts";

const acmeRequest = record("AcmeRequest", {
  fields: {
    directoryUrl: field("DirectoryURL", text),
    acceptsTerms: field("AcceptTerms", flag),
    email: field("Email", zeroAsAbsent(text)),
    trustedRoots: field("TrustedRoots", zeroAsAbsent(text)),
    keyId: field("ExternalKeyID", text),
    hmacKey: field("ExternalKey", text),
  },
  isStrict: true,
});

/**
 * HTTPS for routes: the certificates of host names, and their authorities. Not part of Docker's
 * API.
 */
export function addHttpsHandlers(router: Router): void {
  router.serve(endpoints.listCertificates, "read", async ({ ports, query }) => {
    const host = query.get("host") ?? "";
    const selection = host === "" ? {} : { host: hostOf(host) };
    return json((await requireControl(ports).listCertificates(selection)).map(writeCertificate));
  });
  router.serve(endpoints.getRootCertificate, "read", async ({ ports }) => {
    const { ownRoot } = await requireControl(ports).getIssuers();
    if (ownRoot !== undefined) return json({ Certificate: ownRoot });
    throw new EngineApiError(
      404,
      "the swarm has no authority for routes yet. The first route with HTTPS creates it",
    );
  });
  router.serve(endpoints.renewCertificate, "admin", async ({ ports, params }) => {
    await requireControl(ports).renewCertificate({ host: hostOf(params.host) });
    return empty();
  });
  router.serve(endpoints.inspectAcme, "read", inspect);
  router.serve(endpoints.setAcme, "admin", async (exchange) => {
    const control = requireControl(exchange.ports);
    await control.setAcmeAuthority(readRequest(await readJson(exchange.request)));
    return inspect(exchange);
  });
  router.serve(endpoints.removeAcme, "admin", async ({ ports }) => {
    const control = requireControl(ports);
    const { acme } = await control.getIssuers();
    await control.unsetAcmeAuthority({ accountUrl: acme?.url ?? "" });
    return empty();
  });
}

function readRequest(body: unknown): AcmeRequest {
  const { keyId, hmacKey, ...request } = acmeRequest.read(body, "");
  if (keyId === "" && hmacKey === "") return request;
  if (keyId !== "" && /^[\w+/-]+=*$/.test(hmacKey)) {
    return { ...request, externalAccount: { keyId, hmacKey } };
  }
  throw new EngineApiError(
    400,
    "an external account needs its id, and its key in base64url. Nothing changed",
  );
}

async function inspect({ ports }: Exchange): Promise<JsonReply<AcmeJson>> {
  const { acme } = await requireControl(ports).getIssuers();
  if (acme === undefined) {
    throw new EngineApiError(
      404,
      "no ACME authority is set. Set one with `swarm-node certificate authority set letsencrypt`, or with the URL of another",
    );
  }
  return json({
    DirectoryURL: acme.directoryUrl,
    AccountURL: acme.url,
    Thumbprint: acme.thumbprint,
    Email: acme.email,
    TermsURL: acme.termsUrl,
    TrustedRoots: acme.trustedRoots,
  } satisfies AcmeJson);
}

/** Normalizes a host name as routes store it: lower case, punycode, and no trailing dot. */
function hostOf(name: string): string {
  const host = /^[^/\\?#]{1,254}$/.test(name) ? domainToASCII(name.replace(/\.$/, "")) : "";
  if (host !== "") return host;
  throw new EngineApiError(400, "expected a host name, such as shop.example.com");
}

function writeCertificate(view: CertificateView): CertificateJson {
  const { issued, problem, nextAttemptMs } = view;
  return {
    Host: view.host,
    State: view.state,
    ...(issued && {
      Source: issued.directoryUrl === undefined ? "swarm" : "acme",
      Issuer: issued.issuerName,
      Serial: issued.serial,
      NotBefore: toTime(issued.notBeforeMs),
      NotAfter: toTime(issued.notAfterMs),
      RenewAt: toTime(issued.renewAtMs),
    }),
    Problem: problem && { Cause: problem.cause, Message: problem.message },
    NextAttempt: toOptionalTime(nextAttemptMs),
    InUse: view.isUsed,
    Renewing: view.isRequested,
    Summary: view.summary,
  };
}

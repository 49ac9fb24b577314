import type { Transaction } from "@waggle/swarm-state";
import { certificateOf, issuersOf } from "@waggle/swarm-state/internal";
import { flag, optional, record } from "@waggle/swarm-state/schema";
import { anyText } from "../../requests.ts";
import { forAccount, rateLimitedUntilMs } from "./order-rate-limits.ts";
import type { AcmeRequest, CertificateReads, CertificateWrites } from "./api.ts";
import { describeCertificate, NO_AUTHORITY, timeText } from "./describe.ts";
import { ACME_STEP_MS } from "./limits.ts";
import {
  allHosts,
  isCertificateNeeded,
  isPrivateName,
} from "../../rules/routes/certificate-names.ts";
import { setAuthority } from "./set-authority.ts";
import { writeIssuers } from "./writes.ts";
import { ControlError, precondition } from "../../errors.ts";
import { FORWARD_RETRY_FOR_MS } from "../../control/limits.ts";
import type { ReadMethods, WriteMethods } from "../../control/method.ts";

export const certificateReads: ReadMethods<CertificateReads> = {
  listCertificates: (view, { host } = {}, { clock, systemClock = clock }) => {
    const hosts = host === undefined ? [...allHosts(view)].sort() : [host];
    const nowMs = systemClock?.now() ?? 0;
    return hosts
      .map((name) => describeCertificate(view, name, nowMs))
      .filter(({ issued, isUsed }) => isUsed || issued !== undefined);
  },
  getIssuers: (view) => {
    const { acme, own } = issuersOf(view) ?? {};
    if (acme === undefined) return { ownRoot: own?.certificate };
    const { directoryUrl, trustedRoots, email, termsUrl, url, thumbprint } = acme;
    return {
      acme: { directoryUrl, trustedRoots, email, termsUrl, url, thumbprint },
      ownRoot: own?.certificate,
    };
  },
};

export const certificateWrites: WriteMethods<CertificateWrites> = {
  setAcmeAuthority: {
    request: record<AcmeRequest>({
      directoryUrl: anyText,
      acceptsTerms: flag,
      email: optional(anyText),
      trustedRoots: optional(anyText),
      externalAccount: optional(record({ keyId: anyText, hmacKey: anyText })),
    }),
    timeoutMs: ACME_STEP_MS + FORWARD_RETRY_FOR_MS,
    run: setAuthority,
  },
  unsetAcmeAuthority: {
    request: record({ accountUrl: anyText }),
    run: ({ store }, { accountUrl }) =>
      store.update((tx) => {
        if (issuersOf(tx)?.acme?.url === accountUrl) writeIssuers(tx, { acme: undefined });
      }),
  },
  renewCertificate: {
    request: record({ host: anyText }),
    run: ({ store }, { host }) => store.update((tx) => requestRenewal(tx, host)),
  },
};

function requestRenewal(tx: Transaction, host: string): void {
  if (!isCertificateNeeded(tx, host)) {
    throw new ControlError(
      "not-found",
      `no route uses an automatic certificate for ${host}. See \`swarm-node route ls\`.`,
    );
  }
  const stored = certificateOf(tx, host);
  if (stored === undefined) {
    throw new ControlError("unavailable", `${host} is getting its first certificate. Try again.`);
  }
  const account = isPrivateName(host) ? undefined : issuersOf(tx)?.acme;
  if (account === undefined && !isPrivateName(host)) {
    throw precondition(`${NO_AUTHORITY.message} Nothing changed.`);
  }
  const certificate = forAccount(stored, account);
  const heldMs = rateLimitedUntilMs(certificate);
  if (heldMs > tx.nowMs) {
    throw precondition(
      `an order for ${host} before ${timeText(heldMs)} would exceed a limit of the authority. Nothing changed.` +
        ` ${certificate.problem?.message ?? ""}`,
    );
  }
  tx.update({ ...certificate, isRequested: true, nextAttemptMs: 0 });
}

import type { AcmeAccount } from "@waggle/swarm-state";
import { issuersOf, withDeadline } from "@waggle/swarm-state/internal";
import type { ControlContext } from "../../control/method.ts";
import { ControlError, invalid, isControlError, precondition } from "../../errors.ts";
import type { AcmePort, IssuerPort } from "../../ports/issuer.ts";
import type { AcmeRequest } from "./api.ts";
import { ACME_STEP_MS, DIRECTORY_URL_LENGTH_MAX, TRUSTED_ROOTS_LENGTH_MAX } from "./limits.ts";
import { detailOf, failureOf } from "./outcomes.ts";
import { writeIssuers } from "./writes.ts";

/**
 * Registers with the CA, and then stores the account. So a wrong address or root changes nothing.
 */
export async function setAuthority(
  { store, issuer, clock }: ControlContext,
  request: AcmeRequest,
): Promise<void> {
  if (issuer === undefined || clock === undefined) {
    throw new ControlError("unimplemented", "this manager cannot get certificates for routes");
  }
  validate(request, issuer);
  const { directoryUrl, trustedRoots, email } = request;
  // Read in a transaction, so that a follower fails here, before any request is sent to the CA.
  const current = await store.update((tx) => issuersOf(tx)?.acme);
  const { key, ...registered } = await withDeadline(clock, ACME_STEP_MS, async (signal) => {
    const registerWith = async (key: string) => ({
      key,
      ...(await register(issuer.connect({ directoryUrl, trustedRoots, key }, signal), request)),
    });
    if (current?.directoryUrl !== directoryUrl) return registerWith(issuer.createKey());
    return registerWith(current.key).catch((error: unknown) => {
      // The key of a deactivated account is refused for good.
      if (failureOf(error).type !== "unauthorized") throw error;
      return registerWith(issuer.createKey());
    });
  }).catch((error: unknown) => {
    throw isControlError(error) ? error : unusableCaError(request, error);
  });
  const access = { directoryUrl, trustedRoots, key };
  await store.update((tx) => {
    const before = issuersOf(tx)?.acme;
    const ordersUntilMs = before?.key === key ? before.ordersUntilMs : 0;
    const thumbprint = issuer.thumbprint(key);
    writeIssuers(tx, { acme: { ...access, ...registered, email, thumbprint, ordersUntilMs } });
  });
}

async function register(
  acme: AcmePort,
  request: AcmeRequest,
): Promise<Pick<AcmeAccount, "url" | "termsUrl">> {
  const { termsUrl, needsExternalAccount } = await acme.terms();
  if (!request.acceptsTerms) {
    const where =
      termsUrl === undefined
        ? "The authority names no page with its terms."
        : `The authority's terms are at ${termsUrl}`;
    throw precondition(`${where}\nNothing changed. To accept them, add --accept-terms.`);
  }
  if (needsExternalAccount && request.externalAccount === undefined) {
    throw precondition(
      "The authority serves only its customers. Nothing changed. Add --eab-id and --eab-key-file.",
    );
  }
  return { termsUrl, url: await acme.register(request) };
}

function unusableCaError({ directoryUrl }: AcmeRequest, error: unknown): ControlError {
  const failure = failureOf(error);
  // eslint-disable-next-line waggle/codes -- This is a text of OpenSSL.
  const isUntrusted = /self.signed|unable to (verify|get)/.test(failure.message);
  const advice = isUntrusted
    ? " If its HTTPS server has a private root, name that with --ca-file."
    : "";
  return precondition(
    `The leader cannot use the authority at ${directoryUrl}: ${detailOf(failure)} Nothing changed.${advice}`,
  );
}

function validate({ directoryUrl, email, trustedRoots }: AcmeRequest, issuer: IssuerPort): void {
  if (
    directoryUrl.length > DIRECTORY_URL_LENGTH_MAX ||
    !/^https:\/\/[^\s/@]+(\/[!-~]*)?$/.test(directoryUrl)
  ) {
    throw invalid(
      "the authority must be the https:// URL of its ACME directory, without a password. Nothing changed. The command line also takes the names letsencrypt and letsencrypt-staging.",
    );
  }
  if (email !== undefined && !/^[^\s@,?]{1,64}@[^\s@,?]{1,253}$/.test(email)) {
    throw invalid(
      "the e-mail address must be one address, such as ops@example.com. Nothing changed.",
    );
  }
  if (trustedRoots === undefined) return;
  if (trustedRoots.includes("PRIVATE KEY")) {
    throw invalid(
      "the file of roots contains a private key. Nothing changed. Give only certificates.",
    );
  }
  if (trustedRoots.length > TRUSTED_ROOTS_LENGTH_MAX) {
    throw invalid(
      "the file of roots is too large. Nothing changed. Give only the root of this authority.",
    );
  }
  try {
    issuer.read(trustedRoots);
  } catch (cause) {
    throw invalid("the file of roots has no certificate in PEM format. Nothing changed.", {
      cause,
    });
  }
}

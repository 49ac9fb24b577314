import { createPrivateKey, X509Certificate } from "node:crypto";
import type { Route, RouteSecret, Secret, View } from "@waggle/swarm-state";
import { invalid } from "../../errors.ts";
import { expiryTimesOf } from "./certificate-expiry.ts";
import { ROUTE_SECRET_BYTES_MAX } from "../limits.ts";

const HTPASSWD_LINE = /^[^:\s][^:]*:\$2[aby]\$(?:0[4-9]|1[0-4])\$[./A-Za-z\d]{53}$/;

/**
 * Caches parsed certificates. Many routes can share a certificate, and parsing takes up to a
 * millisecond.
 */
const certificates = new WeakMap<Secret, X509Certificate | undefined>();
const keysChecked = new WeakMap<X509Certificate, string>();

/**
 * The content of a route's secret. It exists, because it cannot be removed while a route uses it.
 */
export function textOf(view: View, { id }: RouteSecret): string {
  // This drops a byte order mark, which some editors write.
  return new TextDecoder().decode(Buffer.from(view.get("secret", id)?.spec.data ?? "", "base64"));
}

/** The first certificate in the secret. Undefined if it has none. */
export function ownCertificate(view: View, reference: RouteSecret): X509Certificate | undefined {
  const secret = view.get("secret", reference.id);
  if (secret === undefined) return undefined;
  if (!certificates.has(secret)) {
    certificates.set(
      secret,
      attempt(() => new X509Certificate(textOf(view, reference))),
    );
  }
  return certificates.get(secret);
}

const chainExpiries = new WeakMap<object, number>();

/** When the first of the secret's certificates expires, including the intermediate ones. */
export function chainExpiryOf(view: View, reference: RouteSecret): number | undefined {
  const secret = view.get("secret", reference.id);
  if (secret === undefined) return undefined;
  const findFirstExpiry = (): number => Math.min(...expiryTimesOf(textOf(view, reference)));
  return chainExpiries.getOrInsertComputed(secret, findFirstExpiry);
}

/**
 * Refuses secrets with which a route cannot work, so that they never replace good ones. An expired
 * certificate is accepted: otherwise a rollback could fail.
 * @throws ControlError `invalid-argument`
 */
export function validateRouteSecrets(view: View, route: Route): void {
  const { host, path, password, certificate, key } = route;
  const refuse = ({ name }: RouteSecret, problem: string): never => {
    throw invalid(`the route ${host}${path} cannot use secret ${name}: ${problem}`);
  };
  for (const secret of [password, certificate, key]) {
    const { data = "", templating } = view.get("secret", secret?.id ?? "")?.spec ?? {};
    if (secret && templating !== undefined) refuse(secret, "it is a template");
    if (secret && Buffer.byteLength(data, "base64") > ROUTE_SECRET_BYTES_MAX) {
      refuse(secret, `it has more than ${ROUTE_SECRET_BYTES_MAX} bytes`);
    }
  }
  const mistake = password && passwordFileError(textOf(view, password));
  if (password && mistake !== undefined) {
    refuse(password, `${mistake}. Write each line with \`htpasswd -nB NAME\``);
  }
  if (certificate === undefined || key === undefined) return;

  const leaf =
    ownCertificate(view, certificate) ?? refuse(certificate, "it is no certificate in PEM");
  if (leaf.checkHost(host, { subject: "never", partialWildcards: false }) === undefined) {
    const names = leaf.subjectAltName?.replaceAll("DNS:", "") ?? "no alternative name";
    refuse(certificate, `the first certificate in it is for ${names}, not for ${host}`);
  }
  if (keysChecked.get(leaf) === key.id) return;
  const privateKey =
    attempt(() => createPrivateKey({ key: textOf(view, key), passphrase: "" })) ??
    refuse(key, "it is no private key in PEM, or has a passphrase");
  if (!leaf.checkPrivateKey(privateKey)) {
    refuse(key, `it is not the key of the certificate in secret ${certificate.name}`);
  }
  keysChecked.set(leaf, key.id);
}

/** Returns what is wrong with a password file, without quoting it. */
function passwordFileError(text: string): string | undefined {
  const lines = text.split("\n").map((line) => (line.startsWith("#") ? "" : line.trim()));
  if (lines.every((line) => line === "")) return "it has no user";
  const at = lines.findIndex((line) => line !== "" && !HTPASSWD_LINE.test(line));
  return at < 0
    ? undefined
    : `line ${at + 1} is not NAME:HASH, with a bcrypt hash of a cost up to 14`;
}

function attempt<T>(parse: () => T): T | undefined {
  try {
    return parse();
  } catch {
    return undefined;
  }
}

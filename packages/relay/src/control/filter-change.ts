import { createPrivateKey, X509Certificate } from "node:crypto";
import { setImmediate } from "node:timers/promises";
import { createSecureContext } from "node:tls";
import {
  checkCertificate,
  checkListener,
  checkPeer,
  checkRoute,
  checkTarget,
  problemOfProxies,
} from "../check-values.ts";
import { messageOf } from "../errors.ts";
import type { HostCertificate } from "../http-types.ts";
import { CERTIFICATES_MAX, LISTENERS_MAX, PEERS_MAX, ROUTES_MAX, TARGETS_MAX } from "../limits.ts";
import type { Model } from "../model.ts";
import type { Changes, RelayChange } from "../types.ts";

/**
 * Filters a change: drops invalid items, and new items that would exceed a limit. `refusal` gives
 * the reason for one of the dropped items.
 */
export async function filterChange(
  wanted: RelayChange,
  model: Model,
): Promise<{ readonly change: RelayChange; readonly refusal: string | undefined }> {
  const { listeners, targets, peers, routes, certificates, acmeThumbprint, proxies } = wanted;
  const unusable = await unusableCertificates(certificates?.put ?? [], model.certificates);
  const checkUsable = (item: HostCertificate): void => checkCertificate(item, !unusable.has(item));
  const ofProxies = proxies && problemOfProxies(proxies);
  let refusal = ofProxies;
  const accept = <T extends { readonly id: string }>(
    name: Exclude<keyof RelayChange, "acmeThumbprint" | "proxies" | "isDraining">,
    { put = [], remove = [] }: Changes<T> = {},
    check: (item: T) => void,
    max: number,
  ): Changes<T> => {
    const removed = new Set(remove.filter((id) => model[name].has(id)));
    const remaining = max - model[name].size + removed.size;
    const added = new Set<string>();
    const accepted = put.filter((item) => {
      try {
        check(item);
      } catch (error) {
        refusal ??= messageOf(error);
        return false;
      }
      if (model[name].has(item.id) && !removed.has(item.id)) return true;
      if (added.size < remaining) added.add(item.id);
      if (added.has(item.id)) return true;
      refusal ??= `a relay can have at most ${max} ${name}`;
      return false;
    });
    return { put: accepted, remove };
  };
  const isThumbprint = /^[\w-]{0,128}$/.test(acmeThumbprint ?? "");
  if (!isThumbprint) refusal = "acmeThumbprint must be base64url, with at most 128 characters";
  const change = {
    listeners: accept("listeners", listeners, checkListener, LISTENERS_MAX),
    targets: accept("targets", targets, checkTarget, TARGETS_MAX),
    peers: accept("peers", peers, checkPeer, PEERS_MAX),
    routes: accept("routes", routes, checkRoute, ROUTES_MAX),
    certificates: accept("certificates", certificates, checkUsable, CERTIFICATES_MAX),
    acmeThumbprint: isThumbprint ? acmeThumbprint : undefined,
    proxies: ofProxies === undefined ? proxies : undefined,
    isDraining: wanted.isDraining,
  };
  return { change, refusal };
}

/**
 * Finds the certificates that TLS cannot use. Each new one takes about a millisecond, so other work
 * runs between them.
 */
async function unusableCertificates(
  certificates: readonly HostCertificate[],
  known: ReadonlyMap<string, HostCertificate>,
): Promise<Set<HostCertificate>> {
  const unusable = new Set<HostCertificate>();
  for (const certificate of certificates) {
    const { id, chain, key } = certificate;
    const before = known.get(id);
    if (known.has(id) && before?.chain === chain && before.key === key) continue;
    if (!isUsable(certificate)) unusable.add(certificate);
    await setImmediate();
  }
  return unusable;
}

function isUsable({ chain, key }: HostCertificate): boolean {
  try {
    createSecureContext({ cert: chain, key });
    // A context also accepts an empty text, and a key of another type than the certificate's.
    return new X509Certificate(chain).checkPrivateKey(createPrivateKey(key));
  } catch {
    return false;
  }
}

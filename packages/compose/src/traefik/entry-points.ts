// Works out whether a router serves HTTP on port 80, HTTPS on port 443, or both.
import { ENTRY_POINT, review, TLS_OPTIONS } from "./options.ts";
import type { Proxy } from "./proxy.ts";
import {
  below,
  byName,
  firstOf,
  isEnabled,
  isSpelledAsIn,
  isTrue,
  itemsOf,
  note,
  type Remark,
  type Setting,
  type Settings,
  todo,
} from "./settings.ts";

/** One way in which requests reach a router. */
export interface Entrance {
  readonly tls: boolean;
  /** The middlewares of the entry point, which run before the router's. */
  readonly middlewares: Setting | undefined;
  readonly closedBy: readonly Remark[];
}

/** The usual names of the entry points at ports 80 and 443. */
const USUAL_NAME = /^(?:(web|http)|web-?secured?|https)$/;

const ANY_ADDRESS = /^(?:0\.0\.0\.0|\[::\])?:(\d+)(?:\/tcp)?$/;
const NOT_PUBLIC = "no route for an entry point that is not open to all on port 80 or 443";

/** Lists the entrances of a router. Adds remarks on the entry points that routes cannot replace. */
export function entrancesOf(
  router: Settings,
  proxy: Proxy | undefined,
  remarks: Remark[],
): Entrance[] {
  const known = entryPointsOf(proxy);
  const own = below(router, "tls");
  const hasTls = isEnabled(own);
  const label = router.get("entrypoints");
  const named = itemsOf(label).map((name) => name.toLowerCase());
  const entrance = (tls: boolean, entry: Settings = new Map()): Entrance => {
    const { remarks: found, closedBy } = review(ENTRY_POINT, entry);
    remarks.push(...found);
    if (tls) {
      closedBy.push(...checkTlsOptions(hasTls ? own : below(entry, "http.tls"), proxy, remarks));
    }
    return { tls, middlewares: entry.get("http.middlewares"), closedBy };
  };

  if (proxy === undefined || known === undefined) {
    if (proxy && !publicPortOf("80", proxy) && !publicPortOf("443", proxy)) {
      remarks.push(todo(label ?? firstOf(router), NOT_PUBLIC));
      return [];
    }
    if (label === undefined) {
      if (!hasTls) {
        remarks.push(
          note(firstOf(router), "its routes have TLS. For plain HTTP, add `tls: false`"),
        );
      }
      return [entrance(true)];
    }
    return named.map((name) => {
      const [usual, plain] = USUAL_NAME.exec(name) ?? [];
      if (usual !== undefined) return entrance(hasTls || plain === undefined);
      const reason = todo(label, `the project does not say who can reach the entry point ${name}`);
      return { ...entrance(true), closedBy: [reason] };
    });
  }

  const defaults = [...known.keys()].filter((name) => isTrue(known.get(name)?.get("asdefault")));
  const names = [named, defaults].find((each) => each.length > 0) ?? [...known.keys()];
  const entries = names.flatMap((name) => {
    const entry = known.get(name);
    const port = portOf(entry, proxy);
    const written = itemsOf(label).find((each) => each.toLowerCase() === name);
    return entry && port && (!written || isSpelledAsIn(firstOf(entry), "entrypoints", written))
      ? [{ entry, port }]
      : [];
  });
  if (entries.length < named.length || entries.length === 0) {
    remarks.push(todo(label ?? firstOf(router), NOT_PUBLIC));
  } else if (entries.length < names.length) remarks.push(note(firstOf(router), NOT_PUBLIC));
  const serving = entries.filter(({ entry }) => {
    const to = entry.get("http.redirections.entrypoint.to");
    if (to === undefined) return true;
    const { remarks: found, closedBy } = review(ENTRY_POINT, entry);
    remarks.push(...found, ...closedBy);
    if (to.value !== ":443" && portOf(known.get(to.value.toLowerCase()), proxy) !== "443") {
      remarks.push(todo(to, "routes redirect only to HTTPS on port 443"));
    }
    return false;
  });
  if (serving.length === 0 && entries.length > 0) {
    remarks.push(
      note(label ?? firstOf(router), "not needed: its entry point redirects all requests"),
    );
  }
  return serving.flatMap(({ entry, port }) => {
    const tls = hasTls || isEnabled(below(entry, "http.tls"));
    // Browsers speak TLS only to port 443, so the other combinations count only if they are alone.
    if (tls === (port === "443")) return [entrance(tls, entry)];
    if (serving.length > 1) return [];
    const text = `Traefik served ${tls ? "HTTPS" : "HTTP"} on port ${port}. The route has HTTPS on port 443`;
    remarks.push(todo(label ?? firstOf(router), text));
    return [entrance(true, entry)];
  });
}

/** The entry points by their names. Undefined if they cannot be read. */
function entryPointsOf(proxy: Proxy | undefined): Map<string, Settings> | undefined {
  if (proxy === undefined || below(proxy.settings, "providers").size === 0) return undefined;
  const known = byName(below(proxy.settings, "entrypoints"));
  const address = { name: "", value: ":80", place: undefined };
  return known.size > 0 ? known : new Map([["http", new Map([["address", address]])]]);
}

function portOf(entry: Settings | undefined, proxy: Proxy): string | undefined {
  return publicPortOf(ANY_ADDRESS.exec(entry?.get("address")?.value ?? "")?.[1], proxy);
}

/** Returns 80 or 443, if a port of the proxy is published there on all addresses. */
function publicPortOf(port: string | undefined, { service }: Proxy): string | undefined {
  const published = (service.ports ?? [])
    .filter(({ target, protocol }) => String(target) === port && protocol !== "udp")
    .filter(({ host_ip: address = "::" }) => address === "::" || address === "0.0.0.0")
    .map((each) => each.published);
  const open = service.network_mode === "host" ? [port] : published;
  return open.find((each) => each === "80" || each === "443");
}

/** Returns the reasons for which the TLS options may restrict access. */
function checkTlsOptions(tls: Settings, proxy: Proxy | undefined, remarks: Remark[]): Remark[] {
  const label = tls.get("options");
  const name = label?.value.toLowerCase().replace(/@file$/, "") ?? "default";
  const options = below(proxy?.dynamic ?? new Map(), `tls.options.${name}`);
  // Labels cannot define options, so they have to name the provider of those in a file.
  const lacksProvider = /^traefik\./i.test(label?.name ?? "") && !label?.value.endsWith("@file");
  if (label && name !== "default" && (options.size === 0 || lacksProvider)) {
    return [
      todo(label, "these options are not in the project, and may ask for client certificates"),
    ];
  }
  const { remarks: found, closedBy } = review(TLS_OPTIONS, options);
  remarks.push(...found);
  return closedBy;
}

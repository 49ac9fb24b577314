// Translates what Traefik calls a service: where a router sends its requests.
import type { LabelledService } from "./labels.ts";
import { review, SERVICE } from "./options.ts";
import {
  asWritten,
  below,
  byName,
  firstOf,
  isEnabled,
  isSpelledAsIn,
  note,
  type Remark,
  type Settings,
  todo,
} from "./settings.ts";

/** The tasks behind a router. */
export interface Backend {
  /** The key of the Compose service. */
  readonly service: string;
  /** The keys of its routes, such as `port`. */
  readonly keys: Readonly<Record<string, string | undefined>>;
  readonly remarks: readonly Remark[];
}

/** Whether a router serves a part of Traefik, such as its dashboard. */
export function servesProxy(router: Settings, owner: LabelledService | undefined): boolean {
  const name = router.get("service")?.value;
  return name === undefined ? owner?.isProxy === true : name.endsWith("@internal");
}

/** Finds the backend of a router of `owner`, or returns why it has none. */
export function backendOf(
  router: Settings,
  owner: LabelledService | undefined,
  all: readonly LabelledService[],
): Backend | Remark {
  const label = router.get("service");
  const about = label ?? firstOf(router);
  const name = label?.value.toLowerCase().replace(/@(?:docker|swarm)$/, "");
  const servicesOf = ({ labels }: LabelledService) => byName(below(labels, "http.services"));
  const isLocal = owner !== undefined || /@(?:docker|swarm)$/.test(label?.value ?? "");
  const holders = all.filter((each) => {
    const settings = servicesOf(each).get(name ?? "");
    return isLocal && settings && isSpelledAsIn(firstOf(settings), "services", label?.value ?? "");
  });
  // Without labels for a service, Traefik defines one that is named after the container.
  const isImplied =
    name === undefined || (owner?.impliedNames.includes(name) && servicesOf(owner).size === 0);
  const holder = holders[0] ?? (isImplied ? owner : undefined);
  if (servesProxy(router, owner) || holder?.isProxy) {
    return note(about, "this part of Traefik goes away with it");
  }
  if (holder === undefined) {
    return todo(about, "names no service of the project's labels, so the router gets no route");
  }
  if (holders.length > 1) {
    return todo(
      about,
      "several services share these requests, but a route has only one. Add it to one of them",
    );
  }
  const services = servicesOf(holder);
  if (name === undefined && services.size > 1) {
    return todo(about, "the router names none of its container's services, so it gets no route");
  }
  return readBackend(
    holder,
    (name === undefined ? [...services.values()][0] : services.get(name)) ?? new Map(),
    about,
  );
}

function readBackend(
  { key, service }: LabelledService,
  settings: Settings,
  about: Parameters<typeof note>[0],
): Backend | Remark {
  const server = below(settings, "loadbalancer.server");
  const { remarks, closedBy } = review(SERVICE, settings);
  const [, elsewhere] =
    [...settings].find(
      ([name, { value }]) =>
        !name.startsWith("loadbalancer.") ||
        /^loadbalancer\.server(?:\.url|s\b|\.weight=0$|\.scheme=(?!http$|h2c$))/i.test(
          `${name}=${value}`,
        ),
    ) ?? [];
  if (closedBy[0]) return closedBy[0];
  if (elsewhere) {
    return todo(
      elsewhere,
      "routes reach only the service's own tasks, without TLS, so the router gets no route",
    );
  }
  const port = server.get("port");
  const keys: Record<string, string | undefined> = {
    port: port && asWritten(port),
    protocol: server.get("scheme")?.value.toLowerCase() === "h2c" ? "h2c" : undefined,
    sticky: isEnabled(below(settings, "loadbalancer.sticky.cookie")) ? "cookie" : undefined,
  };
  const check = below(settings, "loadbalancer.healthcheck");
  const path = check.get("path");
  if (path && ["port", "scheme", "mode", "status", "method"].some((each) => check.has(each))) {
    remarks.push(note(path, "left out, as `check` cannot make this request"));
  } else if (path) {
    keys["check"] = asWritten(path);
    remarks.push(
      note(path, "`check` tests only new tasks. A `healthcheck` also tests running ones"),
    );
  }
  if (keys["port"] === undefined) {
    const declared = new Set([
      ...(service.expose ?? []),
      ...(service.ports ?? []).map(({ target }) => String(target)),
    ]);
    if (declared.size === 1) keys["port"] = [...declared][0]?.replace("/tcp", "");
    else {
      remarks.push(
        todo(about, `Traefik took the port from the image. Add \`port\` to the routes of ${key}`),
      );
    }
  }
  return { service: key, keys, remarks };
}

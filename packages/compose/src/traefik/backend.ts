// Translates what Traefik calls a service: where a router sends its requests.
import type { LabelledService } from "./labels.ts";
import {
  asWritten,
  below,
  byName,
  firstOf,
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
  const holders = all.filter((each) => isLocal && servicesOf(each).has(name ?? ""));
  // Without labels for a service, Traefik defines one that is named after the container.
  const isImplied =
    name === undefined || (owner && !name.includes("@") && servicesOf(owner).size === 0);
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
  const keys: Record<string, string | undefined> = { port: undefined };
  const remarks: Remark[] = [];
  const checksElsewhere = ["port", "scheme", "mode", "status"].some((each) =>
    settings.has(`loadbalancer.healthcheck.${each}`),
  );
  for (const [name, setting] of settings) {
    const option = name.replace(/^loadbalancer\./, "");
    const is = (value: string): boolean => `${option}=${setting.value.toLowerCase()}` === value;
    if (option === "server.port") keys["port"] = asWritten(setting);
    else if (is("server.scheme=h2c")) keys["protocol"] = "h2c";
    else if (
      is("server.scheme=http") ||
      is("passhostheader=true") ||
      (/^sticky(?:\.cookie)?$/.test(option) && setting.value === "false")
    ) {
      continue;
    } else if (option.startsWith("server.") || option === name) {
      return todo(
        setting,
        "routes reach only the service's own tasks, without TLS, so the router gets no route",
      );
    } else if (option.startsWith("sticky")) {
      keys["sticky"] = "cookie";
      if (option.startsWith("sticky.cookie.")) {
        remarks.push(note(setting, "the cookie of routes has a fixed name and options"));
      }
    } else if (option === "healthcheck.path" && !checksElsewhere) {
      keys["check"] = asWritten(setting);
      remarks.push(
        note(setting, "`check` tests only new tasks. A `healthcheck` also tests running ones"),
      );
    } else if (/^(?:healthcheck|responseforwarding)\./.test(option)) {
      remarks.push(note(setting, "left out: routes have no such option"));
    } else remarks.push(todo(setting, "not translated"));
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

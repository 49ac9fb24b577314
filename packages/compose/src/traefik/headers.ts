// Translates the middleware `headers`.
import {
  asWritten,
  firstOf,
  isTrue,
  note,
  type Remark,
  type Setting,
  type Settings,
  todo,
} from "./settings.ts";

/** What the middleware does. */
export interface HeaderEffects {
  /** The response headers, as they are written in a Compose file. */
  readonly headers: [name: string, value: string][];
  readonly remarks: Remark[];
  readonly closedBy: Remark[];
}

/** The options that set a header: to a fixed value if they are true, or else to their own. */
const HEADERS = new Map<string, readonly [name: string, fixed?: string]>([
  ["framedeny", ["X-Frame-Options", "DENY"]],
  ["customframeoptionsvalue", ["X-Frame-Options"]],
  ["contenttypenosniff", ["X-Content-Type-Options", "nosniff"]],
  ["browserxssfilter", ["X-XSS-Protection", "1; mode=block"]],
  ["custombrowserxssvalue", ["X-XSS-Protection"]],
  ["contentsecuritypolicy", ["Content-Security-Policy"]],
  ["contentsecuritypolicyreportonly", ["Content-Security-Policy-Report-Only"]],
  ["publickey", ["Public-Key-Pins"]],
  ["referrerpolicy", ["Referrer-Policy"]],
  ["featurepolicy", ["Feature-Policy"]],
  ["permissionspolicy", ["Permissions-Policy"]],
]);

/** Any other request header may replace one with which a client could claim rights. */
const HARMLESS = /^(?:cache-control|pragma|x-forwarded-(?:proto|host|for|port|ssl|scheme|prefix))$/;

/** Reads the options of the middleware, for a route with or without TLS. */
export function readHeaders(options: Settings, tls: boolean): HeaderEffects {
  const effects: HeaderEffects = { headers: [], remarks: [], closedBy: [] };
  const text = (option: Setting): string => asWritten(option).replace(/\n/g, " ").trim();
  for (const [key, [name, fixed]] of HEADERS) {
    const option = options.get(key);
    if (option && (fixed ? isTrue(option) : option.value)) {
      effects.headers.push([name, fixed ?? text(option)]);
    }
  }
  const seconds = options.get("stsseconds");
  if (seconds && Number(seconds.value) > 0 && (tls || isTrue(options.get("forcestsheader")))) {
    const subdomains = isTrue(options.get("stsincludesubdomains")) ? "; includeSubDomains" : "";
    const preload = isTrue(options.get("stspreload")) ? "; preload" : "";
    effects.headers.push([
      "Strict-Transport-Security",
      `max-age=${text(seconds)}${subdomains}${preload}`,
    ]);
  }
  const allowsOrigins = [...options.keys()].some((key) =>
    key.startsWith("accesscontrolalloworigin"),
  );
  for (const [key, option] of options) {
    if (key.startsWith("customresponseheaders.")) {
      effects.headers.push([
        option.name.slice("customresponseheaders.".length - key.length),
        text(option),
      ]);
    } else if (/^(?:accesscontrol|addvaryheader)/.test(key)) {
      effects.remarks.push(
        allowsOrigins
          ? todo(option, "routes do not answer CORS requests. Let the application do it")
          : note(option, "left out, as no origin is allowed"),
      );
    } else if (key.startsWith("customrequestheaders.")) {
      const header = key.slice("customrequestheaders.".length);
      const isScheme = header === "x-forwarded-proto" && option.value === (tls ? "https" : "http");
      if (isScheme || header === "connection" || header === "upgrade") {
        effects.remarks.push(note(option, "routes set this header themselves"));
      } else {
        (HARMLESS.test(header) ? effects.remarks : effects.closedBy).push(
          todo(option, "routes cannot set or remove a header of requests"),
        );
      }
    }
  }
  if ([...options].every(([key, { value }]) => !key.includes(".") && /^(?:false)?$/i.test(value))) {
    effects.closedBy.push(todo(firstOf(options), "Traefik rejects `headers` that set nothing"));
  }
  return effects;
}

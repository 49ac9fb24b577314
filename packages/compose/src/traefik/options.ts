// Says what becomes of each option of Traefik 2 and 3. One that is not listed closes its routes.
import { matchesOnlyWellKnown } from "./redirects.ts";
import { isTrue, note, type Remark, type Setting, type Settings, todo } from "./settings.ts";

/** What routes lack. */
export interface Review {
  readonly remarks: Remark[];
  /** The reasons for which the routes must refuse all requests. */
  readonly closedBy: Remark[];
}

/** The options of one kind of object. The first row that matches counts. */
export type Table = readonly Row[];

interface Row {
  readonly key: RegExp;
  /** Whether the row has a whole group of options, which then get only one remark. */
  readonly isGroup: boolean;
  readonly treatment: Treatment;
  readonly applies: (setting: Setting) => boolean;
}

type Treatment = readonly ["read" | "no effect"] | readonly ["note" | "to do" | "close", string];

/** The translation reads the option, and makes its own remarks. */
const READ: Treatment = ["read"];
/** The option changes no response, and nothing that a task receives. */
const NO_EFFECT: Treatment = ["no effect"];
const LEFT_OUT: Treatment = ["note", "left out: routes have no such option"];
const DIFFERS: Treatment = ["to do", "routes have no such option, and are served without it"];
const MAY_PROTECT: Treatment = ["close", "routes have no such option, and it may be a protection"];
const NO_LIMIT: Treatment = [
  "to do",
  "the route is open WITHOUT this limit. Let the application limit requests",
];

/** Matches the content types that routes never compress. */
const UNCOMPRESSED =
  /^(?:\s*(?:text\/event-stream|application\/(?:grpc|zip|gzip|pdf|octet-stream)|image\/(?:png|jpeg|gif|webp|avif)|(?:audio|video)\/[\w*-]+)\s*(?:,|$))*$/i;

const isOff = (setting: Setting): boolean => /^(?:0|f|false|)$/i.test(setting.value);
const is = (pattern: RegExp) => (setting: Setting) => pattern.test(setting.value);

/** The keys start with the kind of the middleware. */
export const MIDDLEWARE: Table = [
  row("compress", READ),
  row("contenttype", ["to do", "routes do not guess a missing Content-Type"]),
  row("ratelimit", NO_EFFECT),
  row("chain.middlewares", READ),
  row("basicauth.(users|usersfile)", READ),
  row("basicauth.(removeheader|headerfield)", NO_EFFECT, isOff),
  row("basicauth.removeheader", ["to do", "the tasks now receive the password in Authorization"]),
  row("basicauth.headerfield", ["close", "routes do not set this header, so a client could"]),
  row("basicauth.realm", LEFT_OUT),
  row("ip(allow|white)list.sourcerange", READ),
  row("ip(allow|white)list.ipstrategy(|.depth)", NO_EFFECT, is(/^(?:0|true|)$/)),
  row("ip(allow|white)list.ipstrategy(|.depth|.excludedips|.ipv6subnet)", MAY_PROTECT),
  row("ipallowlist.rejectstatuscode", NO_EFFECT, is(/^(?:0|403)$/)),
  row("ipallowlist.rejectstatuscode", ["to do", "routes refuse other clients with status 403"]),
  row("stripprefix.prefixes", READ),
  row("stripprefix.forceslash", NO_EFFECT),
  row("redirect(scheme|regex).permanent", NO_EFFECT, isTrue),
  row("redirect(scheme|regex).permanent", ["note", "the redirects of routes are permanent"]),
  row("redirectscheme.(scheme|port)", READ),
  row("redirectregex.(regex|replacement)", READ),
  row("compress.excludedcontenttypes", NO_EFFECT, is(UNCOMPRESSED)),
  row("compress.(ex|in)cludedcontenttypes", [
    "to do",
    "routes compress all text. Send Cache-Control: no-transform with the exceptions, or remove `compress`",
  ]),
  row("compress.(minresponsebodybytes|encodings|defaultencoding)", [
    "note",
    "routes use gzip, from 1 KiB on",
  ]),
  row("buffering.maxrequestbodybytes", READ),
  row("buffering.mem(request|response)bodybytes", NO_EFFECT),
  row("buffering.maxresponsebodybytes", NO_EFFECT, isOff),
  row("buffering.maxresponsebodybytes", DIFFERS),
  row("buffering.retryexpression", ["note", "routes try another task by themselves"]),
  row("headers.custom(request|response)headers.**", READ),
  row("headers.(framedeny|customframeoptionsvalue|contenttypenosniff|publickey)", READ),
  row("headers.(browserxssfilter|custombrowserxssvalue|contentsecuritypolicy(|reportonly))", READ),
  row("headers.(referrer|feature|permissions)policy", READ),
  row("headers.(sts(seconds|includesubdomains|preload)|forcestsheader|sslredirect)", READ),
  row("headers.accesscontrolallow(credentials|headers|methods|origin(|list|listregex))", READ),
  row("headers.(accesscontrol(exposeheaders|maxage)|addvaryheader)", READ),
  row("headers.(isdevelopment|ssl(temporaryredirect|host|forcehost))", NO_EFFECT, isOff),
  row("headers.(isdevelopment|ssl(temporaryredirect|host|forcehost))", DIFFERS),
  row("headers.(ssl|hosts)proxyheaders.**", LEFT_OUT),
  row("headers.allowedhosts", MAY_PROTECT),
  row("retry.(status|retrynonidempotentmethod)", DIFFERS),
  row("retry.(attempts|initialinterval|timeout|maxrequestbodybytes|disableretryonnetworkerror)", [
    "note",
    "routes try another task by themselves",
  ]),
  row("circuitbreaker.(expression|checkperiod|(fallback|recovery)duration|responsecode)", [
    "note",
    "left out. Routes use only ready tasks",
  ]),
  row("contenttype.autodetect", LEFT_OUT),
  row("errors.(status|statusrewrites|service|query|errorrequestheaders).**", [
    "to do",
    "routes have no custom error pages",
  ]),
  row("ratelimit.(average|period|burst|sourcecriterion|redis).**", NO_LIMIT),
  row("inflightreq.(amount|sourcecriterion).**", NO_LIMIT),
  row("grpcweb.alloworigins", DIFFERS),
  row("(forwardauth|digestauth|passtlsclientcert|encodedcharacters|plugin).**", MAY_PROTECT),
  row(
    "replacepathregex.regex",
    ["to do", "routes cannot rewrite a single path, so the application gets it unchanged"],
    ({ value }) => matchesOnlyWellKnown(value),
  ),
  row("replacepathregex.replacement", READ),
  row("(addprefix|replacepath|replacepathregex|stripprefixregex).**", MAY_PROTECT),
];

export const ROUTER: Table = [
  row("(rule|rulesyntax|priority|entrypoints|middlewares|service|tls|tls.options)", READ),
  row("(tls.certresolver|tls.domains|observability).**", NO_EFFECT),
  row("parentrefs", MAY_PROTECT),
];

export const SERVICE: Table = [
  row("loadbalancer.server.(port|scheme|url|weight)", READ),
  row("loadbalancer.(healthcheck.path|sticky.cookie)", READ),
  row("(loadbalancer.servers|weighted|highestrandomweight|mirroring|failover).**", READ),
  row("loadbalancer.(sticky|server.preservepath)", NO_EFFECT),
  row("loadbalancer.passhostheader", NO_EFFECT, isTrue),
  row("loadbalancer.(passhostheader|serverstransport)", DIFFERS),
  row("loadbalancer.sticky.cookie.(name|secure|httponly|samesite|maxage|path|domain)", [
    "note",
    "the cookie of routes has a fixed name and options",
  ]),
  row("loadbalancer.healthcheck.(scheme|mode|method|status|port|hostname|timeout)", LEFT_OUT),
  row("loadbalancer.healthcheck.((|unhealthy)interval|followredirects|headers.*)", LEFT_OUT),
  row("loadbalancer.passivehealthcheck.(failurewindow|maxfailedattempts)", LEFT_OUT),
  row("loadbalancer.(strategy|responseforwarding.flushinterval)", LEFT_OUT),
  row("middlewares", MAY_PROTECT),
];

export const TLS_OPTIONS: Table = [
  row("", NO_EFFECT),
  row("clientauth.**", ["close", "routes cannot ask for client certificates"]),
  row("minversion", ["to do", "routes also accept TLS 1.2"], is(/13$/)),
  row(
    "((min|max)version|ciphersuites|curvepreferences|snistrict|alpnprotocols|disablesessiontickets|preferserverciphersuites)",
    ["note", "routes have fixed TLS options, with version 1.2 or later"],
  ),
];

export const ENTRY_POINT: Table = [
  row("(address|asdefault|http.(middlewares|tls|tls.options))", READ),
  row("http.redirections.entrypoint.to", READ),
  row("http.redirections.entrypoint.scheme", NO_EFFECT, is(/^https$/)),
  row("http.redirections.entrypoint.permanent", NO_EFFECT, isTrue),
  row("http.redirections.entrypoint.permanent", ["note", "the redirects of routes are permanent"]),
  row("http.redirections.entrypoint.(scheme|priority)", [
    "to do",
    "routes redirect all requests to HTTPS",
  ]),
  row("(http|forwardedheaders|proxyprotocol|transport|reuseport|allowacmebypass)", NO_EFFECT),
  row("(http.tls.(certresolver|domains)|http2|udp|observability).**", NO_EFFECT),
  row("transport.(lifecycle|keepalivemax(requests|time)).**", NO_EFFECT),
  row("transport.respondingtimeouts.(read|write|idle)timeout", [
    "note",
    "routes have fixed timeouts",
  ]),
  row("(http3|enablehttp3).**", ["note", "routes use HTTP/1.1 and HTTP/2"]),
  row("(forwardedheaders|proxyprotocol).(trustedips|insecure)", NO_EFFECT, isOff),
  row("(forwardedheaders|proxyprotocol).(trustedips|insecure)", [
    "to do",
    "name the proxies in front of the swarm with `swarm-node route proxies set`",
  ]),
  row("http.(sanitizepath|encodedcharacters.*)", NO_EFFECT, isTrue),
  row("http.encodedcharacters.*", MAY_PROTECT),
  row("(http.encodequerysemicolons|forwardedheaders.notappendxforwardedfor)", NO_EFFECT, isOff),
  row("http.(sanitizepath|encodequerysemicolons|maxheaderbytes)", DIFFERS),
  row("forwardedheaders.(connection|notappendxforwardedfor)", DIFFERS),
];

/** What Traefik calls the static configuration. */
export const STATIC: Table = [
  row("(configfile|entrypoints.**|core.defaultrulesyntax)", READ),
  row("providers(|.file|.file.(directory|filename))", READ),
  row("providers.(docker|swarm)(|.exposedbydefault|.constraints|.swarmmode)", READ),
  row(
    "providers.(docker|swarm).(endpoint|network|usebindportip|tls|username|password).**",
    NO_EFFECT,
  ),
  row("providers.(docker|swarm).(watch|httpclienttimeout|(|swarmmode)refreshseconds)", NO_EFFECT),
  row("providers.(providersthrottleduration|file.(watch|debugloggeneratedtemplate))", NO_EFFECT),
  row("providers.(precedence|(docker|swarm).allowemptyservices)", LEFT_OUT),
  row("providers.(docker|swarm).defaultrule", [
    "to do",
    "not translated. Add routes to the services without a rule",
  ]),
  row("providers.(?!docker|swarm|file)*.**", [
    "close",
    "the routers of this provider cannot be read, and may protect any path",
  ]),
  row("certificatesresolvers.**", [
    "note",
    "the swarm orders certificates after `swarm-node certificate authority set`",
  ]),
  row("(api|ping|log|pilot|experimental|ocsp|spiffe|tcpserverstransport).**", NO_EFFECT),
  row("global(|.checknewversion|.sendanonymoususage)", NO_EFFECT),
  row("accesslog.**", ["note", "nodes log only the requests that fail"]),
  row("(metrics|tracing).**", ["note", "goes away with Traefik. Nodes have their own metrics"]),
  row("serverstransport(|.insecureskipverify|.rootcas|.maxidleconnsperhost|.spiffe.**)", NO_EFFECT),
  row("serverstransport.forwardingtimeouts.(dial|idleconn|responseheader)timeout", [
    "note",
    "routes have fixed timeouts",
  ]),
  row("(global.notappendxforwardedfor|hostresolver.cnameflattening)", NO_EFFECT, isOff),
  row("(global.notappendxforwardedfor|hostresolver.**)", DIFFERS),
];

/** What labels and the files of the provider have beside routers, services and middlewares. */
export const DYNAMIC: Table = [
  row("(enable|http|http.(routers|services|middlewares|serverstransports).**)", READ),
  row("(tls|tls.options.**|(docker|swarm).network)", READ),
  row("(tcp|udp|(docker|swarm).(lbswarm|allownonrunning))", NO_EFFECT),
  row("(tcp|udp).**", ["to do", "routes carry only HTTP. Publish the port instead"]),
  row("tls.(certificates|stores).**", [
    "to do",
    "the swarm issues its own certificates. To keep yours, add `certificate` and `key` to the routes",
  ]),
];

const PARTS = new Map([
  ["routers", ROUTER],
  ["services", SERVICE],
  ["middlewares", MIDDLEWARE],
]);

/** The ends of keys, and the values that Traefik can parse for them. */
const TYPES: readonly (readonly [key: RegExp, value: RegExp])[] = [
  [
    /\.(?:permanent|removeheader|forceslash|framedeny|contenttypenosniff|browserxssfilter|sts(?:includesubdomains|preload)|forcestsheader|sslredirect|isdevelopment|accesscontrolallowcredentials|addvaryheader|passhostheader|secure|httponly)$/,
    /^(?:[01tf]|true|false)$/i,
  ],
  [
    /\.(?:priority|weight|attempts|stsseconds|\w*maxage|\w+bodybytes|rejectstatuscode)$/,
    /^[+-]?\d+$/,
  ],
  [/\.(?:\w*interval|timeout|\w+duration)$/, /^(?:\d+|(?:[\d.]+(?:[nuµm]?s|m|h))+)$/],
];

const UNKNOWN = "unknown option. Traefik rejects all the labels or files among which it finds one";

/** Makes the remarks on the options that the translation does not read. */
export function review(table: Table, settings: Settings): Review {
  const result: Review = { remarks: [], closedBy: [] };
  const groups = new Set<Row>();
  for (const [key, setting] of settings) {
    const found = rowOf(table, key, setting);
    if (found && groups.has(found)) continue;
    if (found?.isGroup) groups.add(found);
    const [kind, text = ""] = found?.treatment ?? ["close", UNKNOWN];
    if (kind === "note") result.remarks.push(note(setting, text));
    if (kind === "to do") result.remarks.push(todo(setting, text));
    if (kind === "close") result.closedBy.push(todo(setting, text));
  }
  return result;
}

/**
 * Reviews all labels of a service, or all files of the provider. One mistake makes Traefik reject
 * them all, even if it is in a middleware that no router uses.
 */
export function reviewDynamic(settings: Settings): Review {
  const result = review(DYNAMIC, settings);
  for (const [key, setting] of settings) {
    const [, part = "", option = ""] = /^http\.(\w+)\.[^.]+\.(.+)/.exec(key) ?? [];
    const table = PARTS.get(part);
    if (table === undefined || /^plugin\.|headers\..+\./.test(option)) continue;
    if (rowOf(table, option, setting) === undefined) result.closedBy.push(todo(setting, UNKNOWN));
    else if (TYPES.some(([end, value]) => end.test(key) && !value.test(setting.value))) {
      result.closedBy.push(
        todo(setting, "Traefik rejects this value, with all the labels or files around it"),
      );
    }
  }
  return result;
}

function rowOf(table: Table, key: string, setting: Setting): Row | undefined {
  return table.find((each) => each.key.test(key) && each.applies(setting));
}

/** In `pattern`, a dot is itself, `*` is a name, and `.**` is all that may follow. */
function row(pattern: string, treatment: Treatment, applies: Row["applies"] = () => true): Row {
  const parts: Readonly<Record<string, string>> = {
    ".**": "(?:[.[].*)?",
    "*": "[^.]+",
    ".": "\\.",
  };
  const source = pattern.replace(/\.\*\*|[*.]/g, (part) => parts[part] ?? part);
  return { key: new RegExp(`^${source}$`), isGroup: pattern.endsWith("**"), treatment, applies };
}

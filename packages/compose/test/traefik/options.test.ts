// Adds each option of Traefik's reference to a project that needs no edit, and looks at the result.
import { describe, expect, test } from "vitest";
import { app, convert, type Converted, NOBODY, proxy } from "./support.ts";

type Result = "no effect" | "translated" | "note" | "to do" | "closed";

/** On each line, a prefix and options to add one at a time. Those before a `+` are the basis. */
type Options = Partial<Record<Result, string>>;

const ROUTER = ["routers.a.rule=Host(`a.test`)", "routers.a.tls=true"];
const USERS = "basicauth.usersfile=/users";

const MIDDLEWARES: Options = {
  "no effect": `
    ${USERS} + basicauth. removeHeader=false headerField=
    ipallowlist.sourcerange=10.0.0.0/8 + ipallowlist. rejectStatusCode=403 ipStrategy.depth=0
    stripprefix.prefixes=/ + stripprefix. forceSlash=false
    redirectscheme.scheme=https + redirectscheme. permanent=true port=443
    compress=true + compress. excludedContentTypes=text/event-stream,image/png
    buffering.maxrequestbodybytes=9 + buffering. memRequestBodyBytes=1 memResponseBodyBytes=1
    headers.framedeny=true + headers. isDevelopment=false sslRedirect=true stsSeconds=0`,
  translated: `
    buffering.memrequestbodybytes=1 + buffering. maxRequestBodyBytes=9
    headers.stsseconds=9 + headers. stsIncludeSubdomains=true stsPreload=true frameDeny=true
    headers.stsseconds=9 + headers. customFrameOptionsValue=a contentTypeNosniff=true publicKey=a
    headers.stsseconds=9 + headers. browserXssFilter=true customBrowserXSSValue=a featurePolicy=a
    headers.stsseconds=9 + headers. contentSecurityPolicy=a contentSecurityPolicyReportOnly=a
    headers.stsseconds=9 + headers. referrerPolicy=a permissionsPolicy=a customResponseHeaders.A=`,
  note: `
    ${USERS} + basicauth. realm=a
    redirectscheme.scheme=https + redirectscheme. permanent=false
    compress=true + compress. minResponseBodyBytes=1 encodings=br defaultEncoding=gzip
    buffering.maxrequestbodybytes=9 + buffering. retryExpression=a
    retry.attempts=2 + retry. initialInterval=1s timeout=9s disableRetryOnNetworkError=true
    circuitbreaker.expression=a + circuitbreaker. checkPeriod=1s responseCode=500
    headers.framedeny=true + headers. sslProxyHeaders.A=b hostsProxyHeaders=A addVaryHeader=true
    headers.framedeny=true + headers. accessControlAllowMethods=GET accessControlMaxAge=9
    headers.framedeny=true + headers.customRequestHeaders. X-Forwarded-Proto=https`,
  "to do": `
    ${USERS} + basicauth. removeHeader=true
    ipallowlist.sourcerange=10.0.0.0/8 + ipallowlist. rejectStatusCode=404
    compress=true + compress. excludedContentTypes=text/html includedContentTypes=text/css
    buffering.maxrequestbodybytes=9 + buffering. maxResponseBodyBytes=9
    retry.attempts=2 + retry. status=500 retryNonIdempotentMethod=true
    headers.framedeny=true + headers. isDevelopment=true sslHost=b.test sslForceHost=true
    headers.framedeny=true + headers. accessControlAllowOriginList=* sslTemporaryRedirect=true
    headers.framedeny=true + headers.customRequestHeaders. X-Forwarded-Proto=http X-Forwarded-Host=b
    + rateLimit. average=5 burst=5 sourceCriterion.requestHost=true
    + . inFlightReq.amount=5 errors.status=500 grpcWeb.allowOrigins=* contentType=true`,
  closed: `
    ${USERS} + basicauth. headerField=X-User user=a removeHeader=yes
    + ipAllowList.sourceRange=10.0.0.0/8,office
    ipallowlist.sourcerange=10.0.0.0/8 + ipallowlist.ipStrategy. depth=1 excludedIPs=::1
    redirectscheme.scheme=https + redirectscheme. port=8443 scheme=http
    compress=true + . compress=false retry.attempts=2 compress.level=9
    + . buffering.maxRequestBodyBytes=10m retry.attempts=0 headers.frameDeny=false
    + . headers.allowedHosts=a.test headers.customRequestHeaders.X-User=a basicAuth.realm=a
    + . forwardAuth.address=a digestAuth.users=a passTLSClientCert.pem=true plugin.a.b=c
    + . addPrefix.prefix=/a replacePath.path=/a replacePathRegex.regex=a stripPrefixRegex.regex=a
    + . encodedCharacters.allowEncodedSlash=false`,
};

const LABELS: Options = {
  "no effect": `
    + routers.a. tls.certResolver=a tls.domains[0].main=a.test observability.metrics=false
    + services.a.loadBalancer. passHostHeader=1 server.scheme=http server.weight=3 sticky=true
    + services.a.loadBalancer. sticky.cookie=false server.preservePath=true`,
  translated: `
    + services.a.loadBalancer. server.port=81 server.scheme=h2c sticky.cookie=true`,
  note: `
    + services.a.loadBalancer.sticky.cookie. name=a secure=true httpOnly=true sameSite=lax
    + services.a.loadBalancer.sticky.cookie. maxAge=9 path=/a domain=a.test
    + services.a.loadBalancer.healthCheck. path=/a port=81 scheme=http mode=grpc method=HEAD
    + services.a.loadBalancer.healthCheck. status=204 interval=9s timeout=9s hostname=a headers.A=b
    + services.a.loadBalancer. strategy=p2c responseForwarding.flushInterval=1ms
    + services.a.loadBalancer. passiveHealthCheck.maxFailedAttempts=2`,
  "to do": `
    + services.a.loadBalancer. passHostHeader=false serversTransport=a@file`,
  closed: `
    + services.a.loadBalancer. server.scheme=https server.url=http://b server.weight=0 prot=80
    + services.a. middlewares=m weighted.services[0].name=b
    + routers.a. parentRefs=b tls.options=a midlewares=m priority=high service=b entrypoints=WEB
    middlewares.m.compress=true + routers.a.middlewares= M m,
    + . router.a.middlewares=m middlewares.unused.compress.level=9`,
};

const FLAGS: Options = {
  "no effect": `
    + -- api.insecure ping log.level=INFO global.checkNewVersion=false
    + -- experimental.plugins.a.version=1 serversTransport.insecureSkipVerify
    + --providers.docker. endpoint=tcp://a network=a watch=true
    + --entrypoints.websecure. http2.maxConcurrentStreams=9 reusePort observability.metrics=false
    + --entrypoints.websecure. transport.lifeCycle.graceTimeOut=9s http.sanitizePath=true`,
  note: `
    + -- accessLog metrics.prometheus tracing certificatesResolvers.a.acme.email=a
    + -- serversTransport.forwardingTimeouts.responseHeaderTimeout=9s
    + --providers. docker.allowEmptyServices precedence=file
    + --entrypoints.websecure. http3 transport.respondingTimeouts.readTimeout=0`,
  "to do": `
    + -- providers.docker.defaultRule=a hostResolver.cnameFlattening global.notAppendXForwardedFor
    + --entrypoints.websecure.forwardedHeaders. insecure trustedIPs=::1 connection=A
    + --entrypoints.websecure.proxyProtocol. insecure trustedIPs=::1
    + --entrypoints.websecure.http. maxHeaderBytes=9 sanitizePath=false encodeQuerySemicolons
    --entrypoints.web.http.redirections.entrypoint.to=:443 + --entrypoints.web.http.redirections.entrypoint. priority=1 scheme=http to=:8443`,
  closed: `
    + --providers. http.endpoint=a redis rest plugin.a.b=c docker.constraint=a
    + --entrypoints.websecure.http. encodedCharacters.allowEncodedSlash=false middleware=a`,
};

const TLS_OPTIONS: Options = {
  note: `+ . minVersion=VersionTLS12 maxVersion=VersionTLS12 cipherSuites=a sniStrict=true`,
  "to do": `+ . minVersion=VersionTLS13`,
  closed: `+ . clientAuth=a clientAuht=a`,
};

function translate(labels: string[], flags: string[] = [], file = ""): Promise<Converted> {
  const volumes = ["./users:/users", "./d.yml:/d.yml"];
  const traefik = proxy(["--providers.file.filename=/d.yml", ...flags], { volumes });
  const services = { traefik, web: app(...ROUTER, ...labels) };
  return convert({ services }, { files: { users: "", "d.yml": file } });
}

function resultOf(before: Converted, after: Converted): Result {
  const isClosed = after.routes.every(({ allow }) => allow === NOBODY);
  if (after.todos.length > 0) return isClosed ? "closed" : "to do";
  if (after.notes.some((note) => !before.notes.includes(note))) return "note";
  return JSON.stringify(before.routes) === JSON.stringify(after.routes)
    ? "no effect"
    : "translated";
}

const asMiddleware = (options: string[]): string[] => [
  ...options.map((option) => `middlewares.m.${option}`),
  ...(options.length > 0 ? ["routers.a.middlewares=m"] : []),
];
const asFile = (options: string[]): string =>
  `tls: { options: { default: { ${options.join().replace("=", ": ")} } } }`;

describe.each<[string, Options, (options: string[]) => Promise<Converted>]>([
  ["middlewares", MIDDLEWARES, (options) => translate(asMiddleware(options))],
  ["labels", LABELS, (options) => translate(options)],
  ["flags", FLAGS, (options) => translate([], options)],
  ["TLS options", TLS_OPTIONS, (options) => translate([], [], asFile(options))],
])("options of %s", (_, table, translateWith) => {
  const lines = Object.entries(table).flatMap(([result, text]) =>
    text
      .trim()
      .split(/\n\s*/)
      .map((line) => [result, line] as const),
  );

  test.each(lines)("%s: %s", async (expected, line) => {
    const words = line.split(" ");
    const basis = words.slice(0, words.indexOf("+"));
    const [prefix = "", ...options] = words.slice(basis.length + 1);
    const before = await translateWith(basis);
    expect(before.todos).toEqual([]);
    for (const option of options.map((each) => prefix.replace(/^\.$/, "") + each)) {
      expect(resultOf(before, await translateWith([...basis, option])), option).toBe(expected);
    }
  });
});

describe("middlewares in a row", () => {
  const DEFINED = [
    "middlewares.office.ipallowlist.sourcerange=10.0.0.0/8",
    `middlewares.staff.${USERS}`,
    "middlewares.strip.stripprefix.prefixes=/",
    "middlewares.small.buffering.maxrequestbodybytes=5",
    "middlewares.large.buffering.maxrequestbodybytes=9",
    "middlewares.move.redirectregex.regex=^https://a.test/(.*)",
    "middlewares.move.redirectregex.replacement=https://b.test/$${1}",
  ];

  test.each([
    ["office,move", { redirect: "b.test", allow: ["10.0.0.0/8"] }, 0],
    ["move,office,staff", { redirect: "b.test" }, 0],
    ["staff,move", { redirect: "b.test" }, 1],
    ["strip,move", { redirect: "b.test" }, 1],
    ["small,large", { port: 80, max_body: "5" }, 0],
    ["strip,strip", { port: 80, allow: NOBODY }, 1],
  ])("%s gives %j and %i TO DOs", async (list, keys, count) => {
    const { routes, todos } = await translate([...DEFINED, `routers.a.middlewares=${list}`]);
    expect(routes).toEqual([{ service: "web", host: "a.test", ...keys }]);
    expect(todos).toHaveLength(count);
  });

  test("a redirect to HTTPS names its port", async () => {
    const { todos } = await translate([
      "routers.b.rule=Host(`a.test`)",
      "routers.b.middlewares=m",
      "middlewares.m.redirectscheme.scheme=https",
      "middlewares.m.redirectscheme.port=8443",
    ]);
    expect(todos).toEqual([expect.stringContaining("redirectscheme.port")]);
  });
});

test.each([
  ["https://(.*)/.well-known/(?:card|cal)dav", "https://${1}/remote.php/dav", "to do"],
  ["https?://([^/]*)(/\\.well-known[^#]*)", "https://${1}/index.php${2}", "to do"],
  ["^(.*)/portainer$", "$1/portainer/", "to do"],
  ["^(https?://[^/]+/[a-z0-9_]+)$", "${1}/", "to do"],
  ["^https?://a\\.test/app/?$", "https://a.test/app/", "to do"],
  ["^https?://[^/]+/app$", "/app/", "to do"],
  ["^https?://[^/]+/admin/app$", "/app/", "closed"],
  ["^https://([^/]+)/?$", "https://$1/admin/", "to do"],
  ["(?i)^https://A.test/(?P<rest>.*)", "https://b.test/${rest}", "note"],
  ["^https://a.test/(.*)", "http://b.test/$1", "to do"],
  ["^https://a.test/(?!<)(.*)", "https://b.test/$1", "closed"],
  ["/admin.*", "/", "closed"],
  ["^(.*)/admin$", "$1/", "closed"],
  ["^(.*)/admin.*$", "$1/admin/", "closed"],
  ["^https://(.*)/$", "https://a.test/a", "closed"],
  ["/.well-known/a|/admin", "/", "closed"],
  ["/(.well-known|admin)/", "/", "closed"],
  ["(/.well-known)?/admin", "/", "closed"],
  ["^https://(?:www.a.test|a.test/admin)(.*)", "https://a.test${1}", "closed"],
  ["^https://a.test/(.*)", "https://b.test/$1x", "closed"],
])("a redirect from %s to %s: %s", async (regex, replacement, expected) => {
  const options = [`redirectregex.regex=${regex}`, `redirectregex.replacement=${replacement}`];
  const after = await translate(asMiddleware(options.map((each) => each.split("$").join("$$"))));
  expect(resultOf(await translate([]), after)).toBe(expected);
});

test.each([
  [["regex=^/.well-known/ca(l|rd)dav", "replacement=/dav/"], "to do"],
  [["regex=^/admin", "replacement=/"], "closed"],
  [["replacement=/"], "closed"],
])("replacePathRegex with %j: %s", async (options, expected) => {
  const after = await translate(asMiddleware(options.map((each) => `replacepathregex.${each}`)));
  expect(resultOf(await translate([]), after)).toBe(expected);
});

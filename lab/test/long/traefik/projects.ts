// Generates Compose projects with labels of Traefik, and requests for them.
import type { Random } from "@waggle/simkit";

/** The addresses of the clients. Allow lists admit only the office. */
export const [OFFICE, OUTSIDE] = ["127.0.0.2", "127.0.0.3"];
export const SERVICES = ["web", "api", "admin"] as const;

/** The variables of each project. A user's password is the user's name. */
export const USERS = {
  ANN: "ann:$2b$04$b6wqRqQ2VloJ96ST2zZ8S.02Bxzt53nWOW6EMQir3Tgig2FRvaOlq",
  BOB: "bob:$2b$04$Liz4LyA5qR6B3HbZV6uSSOV8q8sKZULtB7kySAkwXTiHaVgpekw.u",
};

/** A static configuration with the entry points `web` and `websecure`. */
export interface Setup {
  readonly image: string;
  readonly flags: readonly string[];
}

const ENTRY_TLS = "--entrypoints.websecure.http.tls=true";
export const SETUPS: readonly Setup[] = [
  { image: "traefik:v3.7", flags: ["--api"] },
  { image: "traefik:v3.7", flags: [ENTRY_TLS] },
  {
    image: "traefik:v3.7",
    flags: [ENTRY_TLS, "--entrypoints.web.http.redirections.entrypoint.to=websecure"],
  },
  { image: "traefik:v3.7", flags: ["--core.defaultRuleSyntax=v2"] },
];

export interface Project {
  readonly setup: Setup;
  /** The labels of each service, without `traefik.http.`. */
  readonly labels: ReadonlyMap<string, readonly string[]>;
  /** The paths in its rules and middlewares. */
  readonly paths: readonly string[];
  readonly hosts: readonly string[];
}

export interface Request {
  readonly scheme: "http" | "https";
  readonly host: string;
  readonly target: string;
  readonly method: string;
  readonly client: string;
  readonly user?: string | undefined;
  readonly headers: Readonly<Record<string, string>>;
  readonly bodyBytes: number;
}

const PREFIXES = ["/api", "/api", "/api/v1", "/admin", "/admin", "/api/admin", "/app", "/apple"];
const CONDITIONS = [
  "Method(`POST`)",
  "Header(`X-Beta`, `1`)",
  "Query(`debug`, `1`)",
  `ClientIP(\`${OFFICE}\`)`,
  "PathRegexp(`\\.php$$`)",
  'PathRegexp("^/admin\\\\b")',
];
const PROTECTIONS = ["office", "office", "ann", "bob", "staff", "limit"];
const HARMLESS = [
  "strip",
  "strip",
  "gzip",
  "frame",
  "safe",
  "both",
  "www",
  "bare",
  "https",
  "retry",
];
const UNUSUAL = ["digest", "hidden", "missing", "prefix", "old", "strips", "rate"];
const MIDDLEWARES: Readonly<Record<string, readonly string[]>> = {
  office: [`ipallowlist.sourcerange=${OFFICE}/32, 192.0.2.0/24`],
  ann: ["basicauth.users=${ANN}"],
  bob: ["basicauth.users=${BOB}"],
  hidden: ["basicauth.users=${ANN}", "basicauth.removeheader=true"],
  staff: ["chain.middlewares=office,ann"],
  limit: ["buffering.maxRequestBodyBytes=100"],
  gzip: ["compress=true"],
  frame: ["headers.customResponseHeaders.X-Frame-Options=SAMEORIGIN"],
  safe: [
    "headers.frameDeny=true",
    "headers.stsSeconds=60",
    "headers.customResponseHeaders.Server=",
  ],
  both: ["chain.middlewares=safe,frame"],
  www: ["redirectregex.regex=^(https?)://www\\.(.*)", "redirectregex.replacement=$${1}://$${2}"],
  bare: [
    "redirectregex.regex=^https?://www.shop.test/(.*)",
    "redirectregex.replacement=https://shop.test/$${1}",
    "redirectregex.permanent=true",
  ],
  https: ["redirectscheme.scheme=https"],
  retry: ["retry.attempts=2"],
  digest: ["digestauth.users=ann:realm:0"],
  prefix: ["addprefix.prefix=/public"],
  old: ["redirectregex.regex=^(.*)/app$$", "redirectregex.replacement=$${1}/app/"],
  strips: ["stripprefix.prefixes=/api/v1,/api,/app/"],
  rate: ["ratelimit.average=100000", "ratelimit.burst=100000"],
};

/** Most projects are ordinary, because only those without a TO DO are compared in full. */
export function generateProject(random: Random, ports: ReadonlyMap<string, number>): Project {
  const setup = random.pick(SETUPS);
  const oddity = random.pick([0, 0.05, 0.1, 0.3]);
  const isOdd = (): boolean => random.chance(oddity);
  const paths = new Set<string>();
  const hosts = new Set(["shop.test", "other.test"]);
  const path = (): string => {
    const text = random.pick(PREFIXES) + (random.chance(0.1 + oddity) ? "/" : "");
    paths.add(text);
    return text;
  };
  const prefix = (): string => `PathPrefix(\`${path()}\`)`;
  const hostRule = (): string => {
    if (isOdd()) {
      hosts.add("www.shop.test");
      return random.pick([
        "Host(`shop.test`, `www.shop.test`)",
        "Host(`shop.test`) || Host(`www.shop.test`)",
        "Host(`*.shop.test`)",
        "Host(`shop.test.`)",
        "Host(`*`)",
        "host(`shop.test`)",
        "HostHeader(`shop.test`)",
        "Host(`shop.test:80`)",
        "HostRegexp(`.+`)",
        "HostRegexp(`{any:.+}`)",
        "HostRegexp(`^.+\\.shop\\.test$$`)",
        "(Host(`shop.test`) || HostRegexp(`^www\\.`))",
        "!Host(`other.test`)",
      ]);
    }
    if (random.chance(0.7)) return random.pick(["Host(`shop.test`)", 'Host("Shop.Test")']);
    hosts.add("www.shop.test");
    return random.pick(["Host(`other.test`)", "(Host(`shop.test`) || Host(`www.shop.test`))"]);
  };
  const condition = (): string => {
    if (isOdd()) return random.pick(["", "!"]) + random.pick(CONDITIONS);
    if (isOdd()) return `${random.pick(["", "!"])}Path(\`${path()}\`)`;
    if (random.chance(0.15)) return `!${prefix()}`;
    return random.chance(0.15) ? `(${prefix()} || ${prefix()})` : prefix();
  };
  const ruleOf = (isFirst: boolean): string => {
    const parts = [hostRule()];
    if (!isFirst || random.chance(0.3)) parts.push(condition());
    if (isOdd()) parts.push(random.chance(0.2) ? "pathPrefix(`/`)" : condition());
    const rule = parts.join(random.pick(isOdd() ? [" &&\n", "\n&& ", " || "] : [" && ", "&&"]));
    if (!isOdd() || random.chance(0.5)) return rule;
    return random.pick([`"${rule}"`, `'${rule}'`, rule.slice(0, -1), `${rule} || Paht(\`/\`)`]);
  };

  const entrances = [
    [],
    ["entrypoints=web"],
    ["tls=true"],
    ["entrypoints=websecure", "tls=true"],
    ["entrypoints=web,websecure"],
    ["entrypoints=websecure"],
  ];
  const usual = random.pick(entrances.slice(0, -1));
  const labels = new Map<string, string[]>();
  const definitions = Object.entries(MIDDLEWARES);
  const used = new Set<string>();
  for (let index = 0, count = random.pick([1, 2, 2, 3, 3, 4]); index < count; index++) {
    const service = index === 0 ? "web" : random.pick(SERVICES);
    const own = labels.get(service) ?? [
      `services.${service}.loadbalancer.server.port=${ports.get(service)}`,
    ];
    labels.set(service, own);
    const add = (name: string, keys: readonly string[]): void =>
      void own.push(...keys.map((key) => `routers.${name}.${key}`));
    const rule = ruleOf(index === 0);
    const middlewares = random
      .shuffle([
        ...(random.chance(0.3) ? [random.pick(PROTECTIONS)] : []),
        ...random.shuffle(HARMLESS).slice(0, random.integer(3)),
        ...(isOdd() ? [random.pick(UNUSUAL)] : []),
      ])
      .map((name) => (name === "strip" ? `strip${index}` : name));
    const stripped = isOdd() ? path() : (/PathPrefix\(`(.*?)`/.exec(rule)?.[1] ?? path());
    definitions.push([`strip${index}`, [`stripprefix.prefixes=${stripped}`]]);
    if (middlewares.includes("strips")) paths.add("/api/v1").add("/api").add("/app/");
    for (const name of middlewares) used.add(name);
    // A copied label may have kept the name of its router.
    const name = service !== "web" && isOdd() && random.chance(0.3) ? "r0" : `r${index}`;
    add(name, [
      `rule=${rule}`,
      ...(isOdd() ? random.pick(entrances) : usual),
      ...(random.chance(0.2) ? [`priority=${random.pick([1, 10, 10, 100, -1])}`] : []),
      ...(middlewares.length > 0 ? [`middlewares=${[...new Set(middlewares)].join(",")}`] : []),
      ...(isOdd() && random.chance(0.3)
        ? [`service=${random.pick(["web", "noop@internal", "api@internal"])}`]
        : []),
    ]);
    if (usual.includes("tls=true") && random.chance(0.4)) {
      const redirects = random.chance(0.7);
      if (redirects) used.add("https");
      add(`plain${index}`, [
        `rule=${rule}`,
        "entrypoints=web",
        ...(redirects ? ["middlewares=https"] : []),
      ]);
    }
  }
  if (used.has("staff")) used.add("office").add("ann");
  if (used.has("both")) used.add("safe").add("frame");
  for (const [name, options] of definitions.filter(([each]) => used.has(each))) {
    const holder = random.pick([...labels.values()]);
    holder.push(...options.map((option) => `middlewares.${name}.${option}`));
  }
  return { setup, labels, paths: [...paths], hosts: [...hosts] };
}

/** Requests at and around each path of the project. They come in pairs, for HTTP and HTTPS. */
export function generateRequests(random: Random, { paths, hosts }: Project): Request[][] {
  const targets = ["/", "/x?debug=1", "/index.php"];
  for (const path of new Set(paths.map((each) => each.replace(/\/$/, "")))) {
    const spellings = [
      `${path}istrator/`,
      `${path}?a=/b`,
      `${path}/a%20b/?debug=1`,
      `${path}/admin/x`,
      `${path}/api/x`,
      `${path}//x`,
      `${path}%2F`,
      `${path};a/x`,
      `/${path}/x`,
      `/x/..${path}/x`,
      `/%61${path.slice(2)}/x`,
      `${path.toUpperCase()}/x`,
    ];
    targets.push(path, `${path}/`, `${path}/x`, `${path}.php`);
    targets.push(...random.shuffle(spellings).slice(0, 5));
  }
  return targets.flatMap((target) =>
    ["stranger", "staff", "any"].map((kind) => {
      const host = kind === "any" ? random.pick(hosts) : "shop.test";
      const isStaff = kind === "any" ? random.chance(0.5) : kind === "staff";
      const hasBody = random.chance(0.25);
      const spelling = random.chance(0.1) ? random.integer(3) : -1;
      const request = {
        target,
        method: hasBody ? "POST" : "GET",
        client: isStaff ? OFFICE : OUTSIDE,
        user: kind === "stranger" ? undefined : random.pick(["ann", "ann", "bob"]),
        headers: {
          "accept-encoding": random.pick(["gzip", "identity"]),
          ...(random.chance(0.2) && { "x-beta": "1", "x-forwarded-for": OFFICE }),
        },
        bodyBytes: hasBody ? random.pick([100, 101]) : 0,
      };
      return (["http", "https"] as const).map((scheme) => {
        const others = [host.toUpperCase(), `${host}.`, `${host}:${scheme === "http" ? 80 : 443}`];
        return { ...request, scheme, host: others[spelling] ?? host };
      });
    }),
  );
}

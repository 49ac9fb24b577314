// lab/test/long/traefik.test.ts checks the routes against a real Traefik. This checks the remarks.
import { expect, test } from "vitest";
import { app, convert, NOBODY, proxy } from "./support.ts";

const A = "Host(`a.test`)";
const MIDDLEWARES = [
  "middlewares.office.ipallowlist.sourcerange=10.0.0.0/8",
  "middlewares.limit.buffering.maxrequestbodybytes=100",
  "middlewares.strip.stripprefix.prefixes=/api",
  "middlewares.dav.redirectregex.regex=^https://(.*)/.well-known/caldav",
  "middlewares.dav.redirectregex.replacement=https://$${1}/dav/",
  "middlewares.moved.redirectregex.regex=/old/(.*)",
  "middlewares.moved.redirectregex.replacement=/new/$${1}",
  "middlewares.https.redirectscheme.scheme=https",
];

/** The labels of a router. */
function router(name: string, rule: string, ...keys: string[]): string[] {
  return [`rule=${rule}`, ...keys].map((key) => `routers.${name}.${key}`);
}

/** A router for a prefix of `a.test`. */
function below(path: string, ...keys: string[]): string[] {
  return router("inner", `${A} && PathPrefix(\`${path}\`)`, ...keys);
}

/** Translates the services `web` and `api`. `states` says for each route whether it is closed. */
async function translate(web: string[], api: string[] = [], traefik = proxy()) {
  const services = { traefik, web: app(...web, ...MIDDLEWARES), api: app(...api) };
  const { routes, todos, notes } = await convert({ services });
  const states = routes.map(({ path = "/", allow }) => (allow === NOBODY ? `!${path}` : path));
  return { states: states.sort().join(" "), todos, notes };
}

const ROOT = router("root", A);
const OFFICE = "middlewares=office";
const NOOP = "service=noop@internal";
const SEGMENT = "(Path(`/admin`) || PathPrefix(`/admin/`))";

test.each([
  [ROOT, below("/api"), "/ /api"],
  [ROOT, below("/api/", "middlewares=strip"), "/ /api"],
  [router("root", `${A} && !PathPrefix(\`/api\`)`), below("/api"), "/ /api"],
  [router("root", `${A} && !${SEGMENT}`), [], "!/admin /"],
  [[...ROOT, ...router("inner", `${A} && ${SEGMENT}`, OFFICE)], [], "/ /admin"],
  [router("root", 'host("A.test.",) &&\n PathPrefix(`/`)\n'), [], "/"],
])("%j and %j need no edit", async (web, api, states) => {
  expect(await translate(web, api)).toMatchObject({ states, todos: [] });
});

test.each([
  [router("root", `${A} && !PathPrefix(\`/admin\`)`), [], "!/ !/admin", "a.test/admin.php"],
  [ROOT, below("/admin", OFFICE), "/ /admin", "a.test/admin.php, and web would get them"],
  [below("/api/"), [], "/api", "also matches a.test/api, where"],
  [ROOT, below("/api/", "middlewares=limit"), "/ /api", "get around its size limit"],
  [ROOT, below("/api", "middlewares=limit"), "/ /api", "get around its size limit"],
  [
    [...router("root", A, OFFICE), ...below("/api", "middlewares=strip")],
    [],
    "/ /api",
    "same pages",
  ],
  [ROOT, below("/.well-known", "middlewares=dav", NOOP), "/", "cannot redirect a single path"],
  [ROOT, below("/old/", "middlewares=moved", NOOP), "!/old /", "neither its redirect nor"],
  [ROOT, router("other", A), "/", "its priority equals that of"],
  [[...ROOT, ...below("/api", "tls=true")], [], "/", "had only HTTP"],
  [ROOT, router("other", A, "tls=true"), "/", "where another router gets these requests"],
  [ROOT, router("other", `${A} && Method(\`GET\`)`, "tls=true"), "/", "no route at a.test/"],
  [ROOT, below("/api", "service=api@internal"), "/", "web now gets its requests"],
  [router("root", `${A} || PathPrefix(\`/x\`)`), [], "/", "hosts that it does not name"],
  [router("root", "Host(`a.test:8080`)"), [], "", "a.test:8080 gets no route"],
  [ROOT, router("root", "Host(`b.test`)"), "", "Traefik ignores both"],
])("%j and %j give the routes %j and a TO DO", async (web, api, states, text) => {
  const result = await translate(web, api);
  expect(result.states).toBe(states);
  expect([...new Set(result.todos)]).toEqual([expect.stringContaining(text)]);
});

test.each([
  [`"${A}"`, "its quotes are part of the value"],
  [`'${A}'`, "its quotes are part of the value"],
  ["Host('a.test')", "it needs a text in backticks at character 6"],
  ["Host(`a.test`", "it needs ) at its end"],
  [`${A} & Path(\`/\`)`, "it needs && or || at character 16"],
  [`${A}\n&& Path(\`/\`)`, "a line may end only after an operator"],
  [`${A} && Paht(\`/\`)`, "Traefik 3 has no matcher Paht"],
  [`${A} && pathPrefix(\`/\`)`, "write PathPrefix for pathPrefix"],
  [`${A} && PathPrefix(\`api\`)`, "start the value of PathPrefix with a slash"],
  [`${A} && HostRegexp(\`{a:.+}\`)`, "{a:.+} matches no host in Traefik 3"],
  ["Host(`a.test`, `b.test`)", "Traefik 3 takes no list in Host"],
])("the rule %j gives one TO DO", async (rule, cause) => {
  const web = [...router("plain", A, "middlewares=https"), ...router("root", rule, "tls=true")];
  const { states, todos } = await translate(web, router("other", "Host(`c.test`)"));
  expect(states).toBe("/");
  expect(todos).toEqual([
    expect.stringContaining(
      `root.rule: the rule cannot be read, so its router gets no route: ${cause}`,
    ),
  ]);
});

test("a redirect of all hosts with an unreadable rule closes nothing", async () => {
  const redirect = router("all", '"HostRegexp(`.+`)"', "middlewares=https", NOOP);
  const { states, todos } = await translate([...ROOT, ...redirect]);
  expect(states).toBe("/");
  expect(todos).toEqual([expect.stringContaining("its quotes are part of the value")]);
});

test("a protection with an unreadable rule closes only the host that it names", async () => {
  const web = [
    ...ROOT,
    ...below("/api", "middlewares=strip"),
    ...router("guard", `"${A}"`, OFFICE),
  ];
  const { states, todos } = await translate(web, router("other", "Host(`c.test`)"));
  expect(states).toBe("!/ !/api /");
  expect(todos).toEqual([expect.stringContaining("routes a.test/, a.test/api refuse all")]);
});

test.each([
  [proxy([], { image: "traefik:2.11" }), false],
  [proxy(["--core.defaultRuleSyntax=v2"]), false],
  [proxy([], { image: "traefik" }), true],
])("a list of hosts is translated for %j", async (traefik, hasNote) => {
  const result = await translate(router("root", "Host(`a.test`, `b.test`)"), [], traefik);
  expect(result).toMatchObject({ states: "/ /", todos: [] });
  expect(result.notes.join().includes("Traefik 3 would ignore")).toBe(hasNote);
});

// Gives generated projects to a real Traefik, and their translations to a real relay, and compares
// the answers. `TEST_SEED` is the first project, and `TEST_SEEDS` their number:
//   TEST_SEEDS=500 vitest run --project lab:long traefik
import { mkdtemp, readFile, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createRandom } from "@waggle/simkit";
import { expect, onTestFinished, test } from "vitest";
import {
  boundaryOf,
  type Comparison,
  differenceOf,
  getsThrough,
  LISTED,
} from "./traefik/differences.ts";
import { type Client, createClient, serveApplication } from "./traefik/http.ts";
import {
  generateProject,
  generateRequests,
  OFFICE,
  type Request,
  SERVICES,
  SETUPS,
} from "./traefik/projects.ts";
import { startRelay, startTraefik } from "./traefik/proxies.ts";
import { translate } from "./traefik/translation.ts";

const FIRST_SEED = Number(process.env["TEST_SEED"] ?? 1);
const SEEDS_DEFAULT = 40;
const SEEDS = Number(process.env["TEST_SEEDS"] ?? SEEDS_DEFAULT);
const REFERENCE = new URL("../../../docs/reference/TRAEFIK.md", import.meta.url);

test("the reference lists exactly the differences that the comparison accepts", async () => {
  const [, section = ""] =
    /^## Differences$(.*?)(?:^## |$(?!\n))/ms.exec(await readFile(REFERENCE, "utf8")) ?? [];
  const titles = [...section.matchAll(/^- \*\*(.*?)\.\*\*/gm)].map(([, title]) => title);
  expect(titles.sort()).toEqual(Object.keys(LISTED).sort());
});

test(
  "without a TO DO routes answer as Traefik does, and with one they keep its protections",
  { tags: ["traefik"], timeout: 60_000 + SEEDS * 5_000 },
  async ({ annotate }) => {
    const directory = await mkdtemp(join(tmpdir(), "waggle-traefik-"));
    onTestFinished(() => rm(directory, { recursive: true }));
    const applications = new Map<string, number>();
    for (const service of SERVICES) applications.set(service, await serveApplication(service));
    const loadRelay = await startRelay(applications, join(directory, "relay"));
    const loaders = await Promise.all(SETUPS.map((setup) => startTraefik(setup, directory)));

    const counts: Record<string, number> = {};
    const count = (key: string): number => (counts[key] = (counts[key] ?? 0) + 1);
    const faults: string[] = [];
    for (let seed = FIRST_SEED; seed < FIRST_SEED + SEEDS; seed++) {
      const random = createRandom(seed);
      const project = generateProject(random, applications);
      const { text, containers, todos, routes, problem } = await translate(project, directory);
      const traefik = createClient(await loaders[SETUPS.indexOf(project.setup)]!(containers));
      const relay = createClient(await loadRelay(routes));
      const found =
        problem === undefined || todos.some((todo) => todo.includes("same pages")) ? [] : [problem];
      count(todos.length === 0 ? "projects without a TO DO" : "projects with a TO DO");
      for (const requests of generateRequests(random, project)) {
        for (const comparison of await compare(requests, traefik, relay, project.paths)) {
          count("requests");
          if (todos.length === 0) {
            const difference = differenceOf(comparison);
            count(difference ?? "unlisted");
            if (difference === undefined) found.push(describe(comparison));
          } else if (await losesProtection(comparison, traefik, todos)) {
            found.push(describe(comparison));
          }
        }
      }
      traefik.close();
      relay.close();
      if (found.length > 0) {
        faults.push([`TEST_SEED=${seed}`, text, ...found.slice(0, 3)].join("\n"));
      }
    }
    await annotate(JSON.stringify(counts));
    expect(faults.length, faults.join("\n\n")).toBe(0);
    if (SEEDS < SEEDS_DEFAULT) return;
    // Neither a translator that always asks for an edit, nor an outdated entry, may pass.
    expect(Object.keys(LISTED).filter((title) => counts[title] === undefined)).toEqual([]);
    expect(counts["projects without a TO DO"] ?? 0).toBeGreaterThanOrEqual(SEEDS / 10);
  },
);

/** Sends a request over HTTP and its twin over HTTPS to both proxies. */
async function compare(
  twins: readonly Request[],
  traefik: Client,
  relay: Client,
  paths: readonly string[],
): Promise<Comparison[]> {
  const answers = await Promise.all(
    twins.map(async (request) => {
      const [first, second] = await Promise.all([traefik.ask(request), relay.ask(request)]);
      return { request, traefik: first, relay: second, paths };
    }),
  );
  return answers.map((each) => ({ ...each, secure: answers.at(-1)! }));
}

/** Whether a refused request gets through, other than in the ways that a TO DO may leave open. */
async function losesProtection(
  comparison: Comparison,
  traefik: Client,
  todos: readonly string[],
): Promise<boolean> {
  if (!getsThrough(comparison)) return false;
  const { request, relay } = comparison;
  const says = (text: string): boolean => todos.some((todo) => todo.includes(text));
  // Like a rate limit, a size limit closes no route.
  if (comparison.traefik.status === 413) return false;
  if (comparison.traefik.status === 404 && says("served HTTP on port 443")) return false;
  if (comparison.traefik.status === 404 && request.scheme === "https" && says("only HTTP")) {
    // The page has moved to HTTPS.
    const plain = { ...request, scheme: "http" } as const;
    return losesProtection(
      { ...comparison, request: plain, traefik: await traefik.ask(plain) },
      traefik,
      todos,
    );
  }
  const prefix = boundaryOf(comparison);
  if (prefix === undefined) return true;
  const isBare = prefix.endsWith("/");
  if (comparison.traefik.status === 404 && !isBare) return true;
  // Traefik kept the request from another service than the one that gets it now.
  const asStaff = ["ann", "bob"].map((user) =>
    traefik.ask({ ...request, client: OFFICE, user, bodyBytes: 0 }),
  );
  const isSameService = (await Promise.all(asStaff)).some(
    ({ seen }) => seen?.service === relay.seen?.service,
  );
  return isSameService || !says(isBare ? "also matches" : "start alike");
}

function describe({ request, traefik, relay }: Comparison): string {
  return Object.entries({ request, traefik, relay })
    .map(([name, value]) => `${name}: ${JSON.stringify(value)}`)
    .join("\n");
}

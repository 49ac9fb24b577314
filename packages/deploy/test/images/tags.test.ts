// Which image each service gets, over several deployments.
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { type Clock, ClientError, type StackSpecJson } from "@waggle/client";
import { inferDockerReason } from "@waggle/client/internal";
import { loadProject } from "@waggle/compose";
import { translateProject } from "@waggle/compose/stack";
import { describe, expect, test } from "vitest";
import { createDeployment } from "../../src/deployment.ts";
import type { DeployEvent } from "../../src/events.ts";
import { ImageRequests } from "../../src/images/image-requests.ts";
import type { DeployedImages } from "../../src/images/deployed-index.ts";
import type { DeployOptions } from "../../src/options.ts";
import { shipSources } from "../../src/ship.ts";
import { createManager, folderWith } from "../shipping.ts";
import { startEngine } from "./engine.ts";

const refusal = (status: number, text = "no") =>
  new ClientError("refused", text, { status, reason: inferDockerReason(text) });
const SLOW = new ClientError("timeout", "timed out");
const REFUSED = refusal(500, "dial tcp 192.0.2.1:443: connect: connection refused");
const OFFLINE = refusal(500, "dial tcp: lookup a.test on 192.0.2.1:53: server misbehaving");

const DB = { image: "a.test/db", volumes: ["rows:/data"] };
const TOOL = { image: "a.test/db" };
const BUILT = { image: "a.test/app:1", build: "." };

/** A stack whose registry has one version, a digit, under all tags. */
async function createWorld({ hasEngine = false, hasDockerfile = true } = {}) {
  const directory = await folderWith(hasDockerfile ? { Dockerfile: "FROM scratch" } : {});
  const engine = await startEngine("plain");
  let nowMs = 0;
  const clock: Clock = {
    now: () => nowMs,
    setTimer: (delayMs, run) => {
      nowMs += delayMs;
      queueMicrotask(run);
      return () => undefined;
    },
  };
  const manager = createManager((_method, _path, options) => {
    world.lookups++;
    const answer = world.failures.shift() ?? world.registry;
    if (answer === SLOW) nowMs += options?.timeoutMs ?? 0;
    return answer instanceof Error
      ? Promise.reject(answer)
      : Promise.resolve({ Descriptor: { digest: `sha256:${String(answer).repeat(64)}` } });
  });
  const DOCKER_HOST = hasEngine ? engine.env.DOCKER_HOST : `unix://${directory}/none`;
  const env = { HOME: directory, PATH: directory, DOCKER_BUILDKIT: "0", DOCKER_HOST };
  const request = async (services: object, pull?: DeployOptions["pull"]) => {
    const file = { name: "shop", services, volumes: { rows: {}, other: {} } };
    await writeFile(join(directory, "compose.yaml"), JSON.stringify(file));
    const translation = await translateProject(await loadProject({ directory, env }));
    return new ImageRequests(translation, { ...world }, pull);
  };
  /** Resolves to the version of each service and step. */
  const deploy = async (services: object, options: DeployOptions = {}): Promise<string> => {
    const requests = await request(services, options.pull);
    world.events = [];
    world.lookups = 0;
    const onEvent = (event: DeployEvent) => void world.events.push(event);
    const deployment = createDeployment(manager.client, "shop", { ...options, env, onEvent });
    const currentImages = world.services.map((each) => each.TaskTemplate.ContainerSpec.Image);
    const shipping = { ...deployment, currentImages, clock };
    const spec = requests.toSpec(await shipSources(requests.sources, shipping));
    world.services = spec.Services.map(({ Spec }) => Spec);
    return versionsOf(spec);
  };
  const world = {
    registry: 1 as number | Error,
    /** What the registry answers first. */
    failures: [] as Error[],
    lookups: 0,
    services: [] as DeployedImages["services"],
    volumes: [] as DeployedImages["volumes"],
    events: [] as DeployEvent[],
    engine,
    uploads: manager.uploads,
    request,
    deploy,
    eventsOf: (type: string) => world.events.filter((event) => event.type === type),
    policies: () => world.services.map(({ Labels }) => Labels?.["waggle.pull-policy"]),
  };
  return world;
}

function versionsOf({ Services }: StackSpecJson): string {
  const versionOf = (image: string): string =>
    image.startsWith("waggle.invalid/") ? "local" : (/sha256:(.)/.exec(image)?.[1] ?? "tag");
  return Services.map(({ Spec, PreStart = [] }) => {
    const versions = [Spec.TaskTemplate, ...PreStart].map((each) =>
      versionOf(each.ContainerSpec.Image),
    );
    return `${Spec.Name?.slice("shop_".length)}=${versions.join("+")}`;
  }).join(" ");
}

const hazard = (Code: string) => ({ code: "hazard", hazards: [{ Code }] });

describe("after a tag has moved", () => {
  test.each([
    [{ volumes: ["rows:/data"] }, 1],
    [{ volumes: ["/data"] }, 1],
    [{ volumes: ["/srv/db:/data"] }, 1],
    [{ volumes: ["rows:/data"], pull_policy: "build" }, 1],
    [{ pull_policy: "missing" }, 1],
    [{}, 2],
    [{ volumes: ["rows:/data:ro", "/var/run/docker.sock:/var/run/docker.sock"] }, 2],
    [{ volumes: ["rows:/data"], pull_policy: "always" }, 2],
    [{ volumes: ["rows:/data"], pull_policy: "every_12h" }, 2],
  ])("a service with %j runs version %i", async (keys, version) => {
    const world = await createWorld();
    const services = { db: { ...TOOL, ...keys } };
    await world.deploy(services);
    world.registry = 2;
    expect(await world.deploy(services)).toBe(`db=${version}`);
    expect(await world.deploy(services, { pull: true })).toBe("db=2");
  });

  test.each([{ Name: "f00d", Target: "/data" }, { Name: "shop_db.0.data" }])(
    "the VOLUME of an image is data: %j",
    async (volume) => {
      const world = await createWorld();
      await world.deploy({ db: TOOL });
      Object.assign(world, { registry: 2, volumes: [{ ...volume, Services: ["shop_db"] }] });
      expect(await world.deploy({ db: TOOL })).toBe("db=1");
    },
  );

  test("tools follow their database, and another database does not", async () => {
    const world = await createWorld();
    const other = { ...TOOL, volumes: ["other:/data"] };
    await world.deploy({ db: DB, other });
    const services = {
      db: DB,
      dump: { ...TOOL, volumes: ["/srv/dumps:/dumps"], "x-schedule": "0 3 * * *" },
      other,
      web: { image: "a.test/web", pre_start: [{ image: "a.test/db:latest", command: "a" }] },
    };
    world.registry = 2;
    expect(await world.deploy(services)).toBe("db=1 dump=1 other=1 web=2+1");
    expect(world.eventsOf("notice").map((each) => JSON.stringify(each))).toEqual([
      expect.stringContaining("deploy --pull"),
    ]);
    expect(await world.deploy(services, { pull: ["db"] })).toBe("db=2 dump=2 other=1 web=2+2");
    world.registry = 3;
    expect(await world.deploy(services)).toBe("db=2 dump=2 other=1 web=3+2");
    await expect(world.deploy(services, { pull: ["bd"] })).rejects.toThrow("only db, dump, other");
  });

  test("a renamed service keeps the image of its volume, and a new tag is pulled", async () => {
    const world = await createWorld();
    const a = { ...TOOL, volumes: ["other:/data"] };
    await world.deploy({ a, db: DB });
    world.registry = 2;
    await world.deploy({ a, db: DB }, { pull: ["a"] });
    world.registry = 3;
    expect(await world.deploy({ a, store: DB })).toBe("a=2 store=1");
    expect(await world.deploy({ store: { ...DB, image: "a.test/db:3" } })).toBe("store=3");
  });

  test.each([
    [{ Name: "shop_rows" }, { store: DB }, "store=1"],
    [{ Name: "f00d", Target: "/data" }, { db: TOOL, shell: TOOL }, "db=1 shell=1"],
    [{ Name: "shop_db.1:/srv/db" }, { store: { ...TOOL, volumes: ["/srv/db:/data"] } }, "store=1"],
    [{ Name: "shop_other" }, { db: DB }, "db=2"],
    [{ Name: "shop_rows", Node: undefined }, { db: DB }, "db=2"],
  ])("the volume %j of a removed stack makes %j run %s", async (volume, services, versions) => {
    const world = await createWorld();
    const LastImages = [{ Service: "shop_db", Image: `a.test/db@sha256:${"1".repeat(64)}` }];
    const volumes = [{ Node: {}, Services: [], LastImages, ...volume }];
    Object.assign(world, { registry: 2, volumes });
    expect(await world.deploy(services)).toBe(versions);
  });

  test("a one-off command gets the image of the database", async () => {
    const world = await createWorld();
    await world.deploy({ db: DB });
    world.registry = 2;
    expect(await world.deploy({ shell: TOOL })).toBe("shell=1");
  });

  test("a deployment that was overtaken does not bring back the older image", async () => {
    const world = await createWorld();
    await world.deploy({ db: DB });
    const slow = await world.request({ db: DB });
    slow.requireStillCurrent(world);
    world.registry = 2;
    await world.deploy({ db: DB }, { pull: true });
    expect(() => slow.requireStillCurrent(world)).toThrow("has given shop_db another image");
  });

  test("the nodes pull only if the user asks", async () => {
    const world = await createWorld();
    const services = { db: DB, web: { image: "a.test/web", pull_policy: "missing" } };
    world.registry = OFFLINE;
    expect(await world.deploy(services)).toBe("db=tag web=tag");
    expect(world.policies()).toEqual(["missing", "missing"]);
    await world.deploy(services, { pull: true });
    expect(world.policies()).toEqual(["always", "always"]);
    world.registry = 2;
    expect(await world.deploy(services)).toBe("db=tag web=tag");
    await world.deploy(services, { pull: true });
    expect(world.policies()).toEqual([undefined, undefined]);
  });

  test("another local image replaces one with data only if the user says so", async () => {
    const world = await createWorld({ hasEngine: true });
    world.registry = refusal(404);
    await world.deploy({ db: DB });
    await world.deploy({ db: DB });
    const images = new Set<string | undefined>();
    for (const [db, pull] of [
      [DB, true],
      [{ ...DB, pull_policy: "never" }, false],
    ] as const) {
      images.add(world.services[0]?.TaskTemplate.ContainerSpec.Image);
      world.engine.layers.push(Buffer.from(`layer ${images.size}`));
      await expect(world.deploy({ db: DB })).rejects.toMatchObject(hazard("other-local-image"));
      await world.deploy({ db }, { pull });
      expect(images).not.toContain(world.services[0]?.TaskTemplate.ContainerSpec.Image);
    }
  });
});

describe("a registry that fails", () => {
  test("is asked again, once for all services", async () => {
    const world = await createWorld({ hasEngine: true });
    world.failures = [refusal(429), SLOW, REFUSED];
    expect(await world.deploy({ a: TOOL, b: TOOL })).toBe("a=1 b=1");
    expect([world.lookups, world.eventsOf("registry-retry").length]).toEqual([4, 3]);
  });

  test.each([refusal(429), refusal(401), SLOW, REFUSED, OFFLINE])(
    "stops a deployment that would keep its image: $message ($status)",
    async (failure) => {
      const world = await createWorld({ hasEngine: true });
      await world.deploy({ web: TOOL });
      world.registry = failure;
      await expect(world.deploy({ web: TOOL })).rejects.toMatchObject(hazard("stale-image"));
      expect(await world.deploy({ web: TOOL }, { accept: ["stale-image"] })).toBe("web=1");
      expect(world.uploads).toEqual([]);
    },
  );

  test.each([refusal(429), SLOW, REFUSED, OFFLINE])(
    "does not have this machine's copy of a new tag sent: $message ($status)",
    async (failure) => {
      const world = await createWorld({ hasEngine: true });
      if (failure === OFFLINE) await world.deploy({ web: TOOL });
      world.registry = failure;
      const services = { web: { image: "a.test/db:2" } };
      await expect(world.deploy(services)).rejects.toMatchObject(hazard("stale-image"));
      expect(world.uploads).toEqual([]);
      expect(await world.deploy(services, { accept: ["stale-image"] })).toBe("web=local");
    },
  );

  test.each([
    ["a.test/app", refusal(404)],
    ["app", refusal(403)],
    ["a.test/app", OFFLINE],
    ["localhost:5000/app", REFUSED],
    ["built-here", SLOW],
  ])("does not delay the local image %s: %s", async (image, failure) => {
    const world = await createWorld({ hasEngine: true });
    world.registry = failure;
    if (failure === SLOW) world.engine.RepoDigests = [];
    expect([await world.deploy({ web: { image } }), world.lookups]).toEqual(["web=local", 1]);
  });

  test("is not needed for a digest, or for a service that keeps its image", async () => {
    const world = await createWorld();
    const web = { image: `a.test/web@sha256:${"7".repeat(64)}` };
    await world.deploy({ db: DB });
    world.registry = refusal(429);
    expect(await world.deploy({ db: DB, web })).toBe("db=1 web=7");
    expect(world.events).toEqual([]);
    await world.deploy({ web });
    expect(world.lookups).toBe(0);
  });

  test("to find a deleted tag has no newer image", async () => {
    const world = await createWorld();
    await world.deploy({ web: TOOL });
    world.registry = refusal(404);
    expect(await world.deploy({ web: TOOL })).toBe("web=1");
  });
});

describe("a service with image and build", () => {
  test.each([
    ["always", "1", "2"],
    ["daily", "1", "2"],
    ["missing", "1", "1"],
    ["never", "local", "local"],
    ["build", "local", "local"],
    [undefined, "local", "local"],
  ])("and pull_policy %s runs %s, and then %s", async (pull_policy, first, second) => {
    const world = await createWorld({ hasEngine: true });
    const services = { web: { ...BUILT, pull_policy }, worker: { image: BUILT.image } };
    expect(await world.deploy(services)).toBe(`web=${first} worker=${first}`);
    world.registry = 2;
    expect(await world.deploy(services)).toBe(`web=${second} worker=${second}`);
    expect(world.engine.builds).toBe(first === "local" ? 2 : 0);
  });

  test("is built if the registry lacks the tag, but not while it is away", async () => {
    const world = await createWorld({ hasEngine: true });
    const services = { web: { ...BUILT, pull_policy: "missing" } };
    world.registry = refusal(429);
    await expect(world.deploy(services)).rejects.toMatchObject(hazard("stale-image"));
    world.registry = refusal(404);
    await world.deploy(services);
    expect([await world.deploy(services), world.engine.builds]).toEqual(["web=local", 2]);
  });

  test("is pulled without its Dockerfile, and never replaced by an earlier build", async () => {
    const world = await createWorld({ hasEngine: true, hasDockerfile: false });
    world.registry = refusal(404);
    await expect(world.deploy({ web: BUILT })).rejects.toThrow(/no .*Dockerfile to build/);
    world.registry = 1;
    expect(await world.deploy({ web: BUILT })).toBe("web=1");
    world.registry = 2;
    expect(await world.deploy({ web: { ...BUILT, image: "a.test/app:2" } })).toBe("web=2");
  });
});

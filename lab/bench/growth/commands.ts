// The commands of the task pages, on swarms that grow in one direction each.
import { join } from "node:path";
import { measureDashboard, measureMetrics } from "./monitoring.ts";
import { SERVICES_PER_APPLICATION, wordFor } from "./project.ts";
import { Site } from "./site.ts";
import type { Meter, StepOptions, Subject } from "./subject.ts";

/** The service that changes, in the stack `shop`. */
const WEB = "shop_xa-web";
const DEPLOY = "deploy --yes --detach";
const DEPLOY_REASON = "it reads all volumes, because those of any name can hold its data";
const ROUTES_PER_SERVICE = 50;

/** What a command is about. Its cost should follow only that. */
type Scope = "object" | "stack" | "swarm";

/** `FILE` stands for the option that selects the project `shop`, and `TIMES` for the past. */
const READS: Readonly<Record<Scope, readonly string[]>> = {
  object: [
    ...[`service inspect ${WEB}`, `service ps ${WEB}`, `service logs ${WEB}`],
    ...[`explain service ${WEB}`, `plan scale ${WEB}=3`],
  ],
  stack: [
    ...["ps FILE", "env ls FILE", "logs FILE", "stack config FILE", "stack ps shop"],
    ...["stack history shop", "explain stack shop", "status shop", "top --stack shop"],
  ],
  swarm: [
    ...["status", "stack ls", "service ls", "job ls", "node ls", "node ps host-2", "route ls"],
    ...["volume ls", "secret ls", "network ls", "certificate ls", "df", "top"],
    ...["explain node host-2", "plan drain host-2", "events TIMES"],
  ],
};

export const manyServices: Subject = {
  name: "services",
  unit: "services in a stack",
  size: 40,
  async run(size, meter) {
    await using opened = new AsyncDisposableStack();
    const site = await Site.open(opened, { managers: 1, workers: 3 });
    const applications = Math.ceil(size / SERVICES_PER_APPLICATION);
    const file = await site.writeProject({ name: "shop", applications });
    await measureCommands(site, meter, { file, constant: ["object"] });
  },
};

export const manyStacks: Subject = {
  name: "stacks",
  unit: "stacks",
  size: 10,
  async run(size, meter) {
    await using opened = new AsyncDisposableStack();
    const site = await Site.open(opened, { managers: 1, workers: 3 });
    await deployOthers(site, size - 1, {});
    const file = await site.writeProject({ name: "shop", applications: 1 });
    await measureCommands(site, meter, { file, constant: ["object", "stack"] });
  },
};

export const manyNodes: Subject = {
  name: "nodes",
  unit: "nodes",
  size: 6,
  async run(size, meter) {
    await using opened = new AsyncDisposableStack();
    const site = await Site.open(opened, { managers: 1, workers: Math.max(2, size - 1) });
    await site.change("service create --detach --name agent --mode global agent");
    const file = await site.writeProject({ name: "shop", applications: size });
    // All nodes share this process, so every step includes their gossip.
    await measureCommands(site, meter, { file, constant: [] });
  },
};

export const manyRoutes: Subject = {
  name: "routes",
  unit: "routes",
  size: 400,
  async run(size, meter) {
    await using opened = new AsyncDisposableStack();
    const site = await Site.open(opened, { managers: 1, workers: 2 });
    await deployOthers(site, Math.ceil(size / ROUTES_PER_SERVICE), { routes: ROUTES_PER_SERVICE });
    const file = await site.writeProject({ name: "shop", applications: 1 });
    await site.change(`${DEPLOY} ${file}`);
    await measureReads(site, meter, ["route ls", "certificate ls", "status"]);
    const one = { rounds: 3, isConstant: true };
    const deployHost = (round: number) => site.change(`${DEPLOY} ${file}`, { HOST: `new${round}` });
    await meter.measure("deploy, one route changes", deployHost, { ...one, reason: DEPLOY_REASON });
    await meter.measure("restart", () => site.change(`restart --detach ${file} xa-web`), one);
  },
};

export const manyFailovers: Subject = {
  name: "failovers",
  unit: "armed volumes",
  size: 6,
  async run(size, meter) {
    await using opened = new AsyncDisposableStack();
    const site = await Site.open(opened, { managers: 3, workers: 0 });
    const applications = Math.ceil(size / 2);
    await deployOthers(site, size - applications, { failsOver: true });
    await site.change(
      `${DEPLOY} ${await site.writeProject({ name: "shop", applications, failsOver: true })}`,
    );
    await site.until("all leases", 1_000, () =>
      Iterator.from(site.view.list("volume")).every(
        ({ standby }) => standby?.lease?.state === "held",
      ),
    );
    await measureReads(site, meter, [
      "status",
      "volume ls",
      "explain stack shop",
      "explain node host-2",
    ]);
    await meter.measure("an idle minute", () => site.swarm.advance(60_000));
  },
};

async function deployOthers(
  site: Site,
  count: number,
  shape: { routes?: number; failsOver?: boolean },
): Promise<void> {
  for (let at = 0; at < count; at++) {
    const file = await site.writeProject({ name: wordFor(at), applications: 1, ...shape });
    await site.run(`${DEPLOY} ${file}`);
  }
  await site.untilSettled();
}

async function measureReads(
  site: Site,
  meter: Meter,
  commands: readonly string[],
  { file = "", isConstant = false } = {},
): Promise<void> {
  const { updatedAtMs } = site.view.byName("stack", "shop")!;
  const times = `--since 1 --until ${new Date(updatedAtMs).toISOString()}`;
  for (const command of commands) {
    const read = () => site.run(command.replace("FILE", file).replace("TIMES", times));
    await meter.measure(command.replace(/ [A-Z]+$/, ""), read, { rounds: 2, isConstant });
  }
}

/** Deploys the project `shop`, reads and changes it, and removes it. */
async function measureCommands(
  site: Site,
  meter: Meter,
  { file, constant }: { readonly file: string; readonly constant: readonly Scope[] },
): Promise<void> {
  const about = (scope: Scope, rounds = 1): StepOptions => ({
    rounds,
    isConstant: constant.includes(scope),
  });
  const aboutDeploy = (rounds: number): StepOptions => ({
    ...about("stack", rounds),
    ...(constant.includes("stack") && { reason: DEPLOY_REASON }),
  });
  await meter.measure("deploy, new", () => site.change(`${DEPLOY} ${file}`), aboutDeploy(1));
  for (const scope of ["object", "stack", "swarm"] as const) {
    await measureReads(site, meter, READS[scope], { file, isConstant: constant.includes(scope) });
  }
  await meter.measure(
    "deploy --dry-run",
    () => site.run(`deploy --dry-run ${file}`),
    aboutDeploy(2),
  );
  await measureMetrics(site, meter);
  await meter.measure("an idle minute", () => site.swarm.advance(60_000));
  const deployRelease = (round: number) =>
    site.change(`${DEPLOY} ${file}`, { RELEASE: `r${round}` });
  await meter.measure("deploy, one service changes", deployRelease, aboutDeploy(2));
  const change = (name: string, command: (round: number) => string, options?: StepOptions) =>
    meter.measure(name, (round) => site.change(command(round)), options);
  await change("stack rollback", () => "stack rollback shop --yes --detach", about("stack", 2));
  await change("env set", (round) => `env set ${file} KEY=${round}`, about("stack", 3));
  await change(
    "service scale",
    (round) => `service scale --detach ${WEB}=${2 + round}`,
    about("object", 3),
  );
  await change(
    "service update",
    () => `service update --detach --force ${WEB}`,
    about("object", 2),
  );
  await measureDashboard(site, meter, WEB);
  const key = `--key-file ${join(site.folder, "key")}`;
  const backUp = (round: number) => site.run(`backup ${join(site.folder, `b${round}`)} ${key}`);
  await meter.measure("backup", backUp, about("swarm", 3));
  await change("node drain", () => "node update --availability drain host-2");
  // Its bytes are left out, because it polls in real time.
  const remove = () => site.change("stack rm --yes shop").then(() => undefined);
  await meter.measure("stack rm", remove, about("stack"));
}

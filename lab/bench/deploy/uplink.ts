import { execFile } from "node:child_process";
import { mkdir, readdir, writeFile } from "node:fs/promises";
import { join, resolve } from "node:path";
import { promisify } from "node:util";
import { median, row } from "../figures.ts";
import { limitUplink, sentBytes } from "../uplinks.ts";
import { docker, type Side, timeChange } from "./sides.ts";

const PACKAGES = resolve(import.meta.dirname, "../../../node_modules/.pnpm");

interface Sample {
  readonly ms: number;
  readonly bytes: number;
}

interface UplinkOptions {
  readonly waggle: Side;
  readonly registry: Side;
  readonly alone: Side;
  readonly rounds: number;
  /** The size of the application. A quarter is its code, and the rest are its dependencies. */
  readonly megabytes: number;
  readonly say: (text: string) => void;
}

/** Deploys and changes an application, while each laptop can send only 20 Mbit/s. */
export async function measureUplink(options: UplinkOptions) {
  const { waggle, registry, alone, rounds, megabytes, say } = options;
  const sides = [waggle, registry];
  const packages = await realPackages(megabytes);
  const added = Array.from({ length: rounds }, packages.takeOne);
  const [code, dependencies] = [packages.take(megabytes / 4), packages.take(megabytes * 0.75)];
  for (const side of sides) {
    side.endRequests();
    await limitUplink(side.laptop.host, 20);
    await run("cp", ["-R", ...code, join(side.folder, "www")]);
    await writeFile(join(side.folder, "Dockerfile"), "FROM dependencies\nCOPY www /www\n");
    await install(side, dependencies);
  }
  const samples = new Map<string, Sample[][]>();
  let version = 0;
  const measure = async (what: string, tasks: number): Promise<void> => {
    say(`20 Mbit/s: ${what}`);
    const lists = samples.get(what) ?? [[], [], []];
    samples.set(what, lists);
    for (const [at, side] of (tasks === 1 ? [...sides, alone] : sides).entries()) {
      const before = await sentBytes([side.laptop.host]);
      const ms = await timeChange(side, `uplink-${(version += 1)}`, tasks);
      lists[at]!.push({ ms, bytes: (await sentBytes([side.laptop.host])) - before });
    }
  };
  await measure(`first deployment of ${megabytes} MB`, 3);
  for (let round = 0; round < rounds; round += 1) {
    await measure(`one line in a layer of ${megabytes / 4} MB`, 1);
  }
  for (const one of added) {
    dependencies.push(one);
    for (const side of sides) await install(side, dependencies);
    await measure("one new package", 1);
  }
  for (const { laptop } of sides) {
    await laptop.host.run(["tc", "qdisc", "del", "dev", "eth0", "root"]);
  }
  const rows = [...samples].flatMap(([what, lists]) => rowsOf(what, lists));
  return { rows, json: Object.fromEntries(samples) };
}

function rowsOf(what: string, lists: readonly Sample[][]): string[] {
  const times = lists.map((list) => list.map(({ ms }) => ms));
  return ["Waggle", "Docker Swarm", "one Engine alone"].flatMap((name, at) => {
    if (times[at]!.length === 0) return [];
    const ratio = (median(times[at]!) / median(times[1]!)).toFixed(2);
    const sent = (median(lists[at]!.map(({ bytes }) => bytes)) / 1e6).toFixed(2);
    return `${row(`20 Mbit/s: ${what}, ${name}`, times[at]!)}; ${ratio} of Docker Swarm's; ${sent} MB sent`;
  });
}

const run = promisify(execFile);

/**
 * The packages that this repository has installed, without those that are a large part of the
 * application.
 */
async function realPackages(megabytes: number) {
  const names = (await readdir(PACKAGES)).filter((name) => name.includes("@")).sort();
  const { stdout } = await run("du", ["-sbl", ...names], { cwd: PACKAGES });
  const rest = [...stdout.matchAll(/^(\d+)\t(.*)$/gm)]
    .map(([, bytes, name]) => ({ size: Number(bytes) / 1e6, path: join(PACKAGES, name!) }))
    .filter(({ size }) => size < megabytes / 6);
  const take = (wanted: number): string[] => {
    const taken = [];
    for (const each of [...rest]) {
      if (each.size > wanted) continue;
      wanted -= each.size;
      taken.push(rest.splice(rest.indexOf(each), 1)[0]!.path);
    }
    if (wanted > megabytes / 20) throw new Error(`${PACKAGES} has too few packages`);
    return taken;
  };
  const takeOne = (): string =>
    rest.splice(
      rest.findIndex(({ size }) => size > 0.5 && size < 1),
      1,
    )[0]!.path;
  return { take, takeOne };
}

/**
 * Stands for `RUN npm ci`, which gives each file a new time. It is not measured, since it needs a
 * registry of packages.
 */
async function install({ laptop }: Side, packages: readonly string[]): Promise<void> {
  const folder = join(laptop.host.directory, `dependencies-${packages.length}`);
  await mkdir(join(folder, "node_modules"), { recursive: true });
  await run("cp", ["-R", ...packages, join(folder, "node_modules")]);
  await writeFile(
    join(folder, "Dockerfile"),
    "FROM waggle-test:1\nCOPY node_modules /node_modules\n",
  );
  await docker(laptop, "build", "--quiet", "--tag", "dependencies", folder);
}

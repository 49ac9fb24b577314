import { setTimeout as sleep } from "node:timers/promises";
import type { StackServiceJson, StackSpecJson } from "@waggle/client";
import { BASELINE, HostSwarm, waitUntil } from "@waggle/local-swarm/testing";
import { STANDBY_EVERY_LABEL, STANDBY_KEEP_LABEL } from "@waggle/swarm-state/internal";
import { loadPostgresImage } from "@waggle/test-hosts";
import { installBaseline, installNode } from "./built-node.ts";
import { type PartOptions, type Report, row } from "./figures.ts";
import { WAIT } from "./volumes/site.ts";

const REST_MS = 3_000;
const IMAGE = "waggle-postgres:1";

/** Writes a file and then a row, ten times a second. A row has about 1 kB. */
const placeOrders = (megabytes: number): string => `export PGHOST=shop_db
until psql -c "create table orders as select repeat('x', 1000) from generate_series(1, ${megabytes}000)"; do sleep 1; done
touch /tmp/ready
while sleep 0.1; do echo >/uploads/$((n += 1)); echo "insert into orders values ($n);"; done | psql -q`;

/**
 * Measures the pauses for the point of a deployment, with a database and uploads on two nodes. Two
 * releases take turns.
 */
export async function measurePauses(options: PartOptions): Promise<Report> {
  const { rounds, isQuick, say, megabytes = isQuick ? 10 : 200 } = options;
  await using opened = new AsyncDisposableStack();
  const sides = [];
  for (const release of ["this release", BASELINE.release]) {
    say(`starting a swarm of ${release}`);
    const swarm = opened.use(await createSwarm(release));
    await Promise.all([swarm.start(), loadPostgresImage(swarm.workers.map(({ host }) => host))]);
    // The second deployment waits for the first whole copies.
    for (const revision of [-1, 0]) await deploy(swarm, shopSpec(revision, megabytes));
    sides.push({ release, swarm, pausesMs: { db: [] as number[], web: [] as number[] } });
  }
  for (let round = 1; round <= rounds; round++) {
    for (const { release, swarm, pausesMs } of sides) {
      await sleep(REST_MS);
      await deploy(swarm, shopSpec(round, megabytes));
      for (const [name, all] of Object.entries(pausesMs)) {
        const { Standby } = await swarm.managers[0]!.node.client.volumes.inspect(`shop_${name}`);
        all.push(Standby!.Copy!.PauseMs);
        say(`round ${round}, ${release}: ${name} paused for ${Math.round(all.at(-1)!)} ms`);
      }
    }
  }
  return {
    rows: sides.flatMap(({ release, pausesMs: { db, web } }) => [
      row(`pause of the database, ${release}`, db),
      row(`pause of the uploads, ${release}`, web),
    ]),
    json: { pauses: sides.map(({ release, pausesMs }) => ({ release, pausesMs })) },
  };
}

function createSwarm(release: string): Promise<HostSwarm> {
  const program = release === BASELINE.release ? installBaseline : installNode;
  return HostSwarm.create({ managers: 1, workers: 2, engines: ["h2", "h3"], program });
}

async function deploy({ managers }: HostSwarm, Spec: StackSpecJson): Promise<void> {
  const { stacks } = managers[0]!.node.client;
  const { Number: number } = await stacks.deploy("shop", { Spec, OnFailure: "stop" });
  const ended = async () =>
    (await stacks.history("shop")).find(
      (each) => each.Number === number && each.State !== "deploying",
    );
  const { Failure: failure } = await waitUntil("the deployment", ended, WAIT);
  if (failure !== undefined) throw new Error(`${failure.Service}: ${failure.Message}`);
}

/** Revisions differ only in their job. */
function shopSpec(revision: number, megabytes: number): StackSpecJson {
  const withVolume = (
    Name: string,
    Target: string,
    Args: string[],
    check: string,
  ): StackServiceJson => ({
    Spec: {
      Name,
      Labels: {
        "waggle.pin-volumes": "true",
        [STANDBY_EVERY_LABEL]: "1d",
        [STANDBY_KEEP_LABEL]: "7d",
      },
      TaskTemplate: {
        ContainerSpec: {
          Image: IMAGE,
          Args,
          Mounts: [{ Type: "volume", Source: Name, Target }],
          Healthcheck: { Test: ["CMD-SHELL", check], Interval: 20e9, Retries: 30 },
        },
        Networks: [{ Target: "shop_default" }],
      },
    },
  });
  const job = {
    Name: "shop_migrate",
    Mode: { ReplicatedJob: {} },
    TaskTemplate: { ContainerSpec: { Image: IMAGE, Args: ["true", String(revision)] } },
  };
  return {
    Name: "shop",
    Networks: [{ Name: "shop_default", Driver: "overlay" }],
    Services: [
      withVolume("shop_db", "/var/lib/postgresql/data", ["postgres"], "pg_isready"),
      withVolume(
        "shop_web",
        "/uploads",
        ["sh", "-c", placeOrders(megabytes)],
        "test -e /tmp/ready",
      ),
      { Spec: job, DependsOn: [{ Service: "shop_web", Condition: "healthy" }] },
    ],
  };
}

// Types the commands of docs/RECOVERY.md. The tests build on each other.
// @module-tag engines
// @module-tag postgres
import { mkdir, readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { HostSwarm, type Machine, startCommand, waitUntil } from "@waggle/local-swarm/testing";
import { loadPostgresImage } from "@waggle/test-hosts";
import { afterAll, beforeAll, expect, test } from "vitest";

const PAGE = await readFile(new URL("../../../../../docs/RECOVERY.md", import.meta.url), "utf8");
const IMAGE = "waggle-postgres:1";

/** As in a terminal, where the user answers each question with yes. */
const PRELUDE = `set -eo pipefail
swarm-node() {
  case "$1 $2" in
    "deploy "* | "stack rollback" | "volume restore" | "volume failover") set -- "$@" --yes ;;
  esac
  $PROGRAM "$@"
}
`;

function projectWith(migration: string): string {
  return `name: shop
services:
  db:
    image: ${IMAGE}
    volumes: ["data:/var/lib/postgresql/data"]
    healthcheck: { test: pg_isready -h localhost, interval: 500ms, retries: 200, timeout: 30s }
  migrate:
    image: ${IMAGE}
    command: [psql, -h, db, -c, "${migration}"]
    depends_on: { db: { condition: service_healthy } }
  web:
    image: ${IMAGE}
    command: sleep 9999
    stop_signal: SIGKILL
    deploy: { labels: { waggle.pin-volumes: "false" } }
    depends_on: { migrate: { condition: service_completed_successfully } }
volumes:
  data:
    x-standby: { every: 5m, keep: 7d, max_pause: 1m }
`;
}

let swarm: HostSwarm;
let [first, second, manager] = [] as unknown as [Machine, Machine, Machine];
let folder: string;

async function shell(script: string): Promise<string> {
  const program = [...swarm.program, `--data-dir=${manager.node.dataDirectory}`].join(" ");
  const line = `cd ${folder}; HOME=${first.host.directory}; PROGRAM="${program}"; ${PRELUDE}${script}`;
  const { code, stdout, stderr } = await startCommand("bash", ["-c", line]).result;
  if (code !== 0) throw new Error(`${script} failed (${code}): ${stdout}${stderr}`);
  return stdout;
}

/**
 * Types a block of commands under a heading, with the values of this test in place of the page's
 * examples.
 */
function type(heading: string, values: Record<string, string> = {}, block = 0): Promise<string> {
  const section = PAGE.split("\n## ").find((text) => text.startsWith(`${heading}\n`))!;
  let script = [...section.matchAll(/```sh\n(.*?)```/gs)][block]![1]!;
  for (const [example, value] of Object.entries(values)) script = script.replaceAll(example, value);
  return shell(script);
}

const sql = async (command: string) =>
  (await shell(`swarm-node exec db psql -Atc "${command}" </dev/null`)).trim();
const orders = () => sql("select * from orders order by id");
const standby = async () => (await manager.node.client.volumes.inspect("shop_data")).Standby?.Copy;

/** Resolves when the standby has a copy on this machine that is newer than the call. */
async function untilCopiedTo({ host }: Machine): Promise<void> {
  const sinceMs = Date.now();
  await waitUntil("a standby copy", async () => {
    const copy = await standby();
    return (copy?.Node.Hostname === host.name && Date.parse(copy.Time) > sinceMs) || undefined;
  });
}

/** A leader that has lost its only peer first doubts itself, so `down` takes about 40 s. */
async function untilNodeIs({ host }: Machine, state: "ready" | "down"): Promise<void> {
  const { nodes } = manager.node.client;
  const current = async () => (await nodes.inspect(host.name)).Status.State;
  await expect.poll(current, { timeout: 150_000 }).toBe(state);
}

beforeAll(async () => {
  swarm = await HostSwarm.create({ managers: 1, workers: 1 });
  [first, second] = swarm.machines as [Machine, Machine];
  manager = first;
  await Promise.all([swarm.start(), loadPostgresImage([first.host, second.host], IMAGE)]);
  folder = join(first.host.directory, "shop");
  await mkdir(folder);
  await writeFile(
    join(folder, "compose.yaml"),
    projectWith("create table if not exists orders (id int, item text)"),
  );
  await shell(`swarm-node node update --availability pause ${first.host.name}; swarm-node deploy
    swarm-node node update --availability active ${first.host.name}`);
  await sql("insert into orders values (1, 'honey')");
});
afterAll(() => swarm.close());

test("a deployment has ruined data", async () => {
  const original = await readFile(join(folder, "compose.yaml"));
  await writeFile(join(folder, "compose.yaml"), projectWith("alter table orders drop column item"));
  await shell("swarm-node deploy");
  await writeFile(join(folder, "compose.yaml"), original);
  expect(await orders()).toBe("1");
  expect(await type("A deployment has ruined data")).toContain("Volume shop_data has its data of");
  expect(await orders()).toBe("1|honey");
});

test("a table is gone, and comes back while the database runs", async () => {
  const startedAt = () => sql("select pg_postmaster_start_time()");
  const before = await startedAt();
  await sql("drop table orders");
  const output = await type("A table is gone", {
    "1h": "before-revision-2",
    "postgres:17": `--health-interval 1s ${IMAGE} 2>&1`,
  });
  expect(output).not.toContain("waggle.pin-volumes");
  expect([await orders(), await startedAt()]).toEqual(["1|honey", before]);
});

test("everything since some time is wrong, and the restore was a mistake", async () => {
  const { Entries } = await manager.node.client.volumes.history("shop_data");
  const { Time } = Entries.find(({ Name }) => Name === "before-revision-2")!;
  await sql("insert into orders values (2, 'wax')");
  const output = await type("Everything since some time is wrong", { "1h": Time! });
  expect(await orders()).toBe("1|honey");
  const [, aside] = /To undo this: .* (\S+)\n/.exec(output)!;
  await type("The restore was a mistake", { "before-restore-1a2b3c4d": aside! });
  expect(await orders()).toBe("1|honey\n2|wax");
});

test("only a backup has the data", async () => {
  await shell("swarm-node backup ~/swarm.backup --all --key-file ~/backup.key");
  await sql("delete from orders");
  await type("Only a backup has the data");
  expect(await orders()).toBe("1|honey\n2|wax");
});

test("the machine of a volume is lost, after a prune on the machine of its copy", async () => {
  await shell("swarm-node service update --label-add waggle.standby.every=5s shop_db");
  await untilCopiedTo(first);
  await first.host.docker(["volume", "prune", "--force"]);
  // Before Engine 23, that has pruned named volumes too, and this option did not exist.
  await first.host.docker(["volume", "prune", "--force", "--all"]).catch(() => undefined);
  await swarm.crash(second);
  // Until then, a last copy may still arrive, and the failover would be refused.
  await untilNodeIs(second, "down");
  await type("The machine of a volume is lost");
  expect(await orders()).toBe("1|honey\n2|wax");

  await swarm.restart(second);
  await untilNodeIs(second, "ready");
  await type("The machine of a volume is lost", { host1: second.host.name }, 1);
  expect(await shell("tar -tf ~/later.tar")).toContain("./PG_VERSION");
});

test("the only manager is lost", async () => {
  await sql("insert into orders values (3, 'pollen')");
  await untilCopiedTo(second);
  await swarm.crash(first);
  manager = second;
  // This machine also has the old volume from before the failover.
  const failover = "swarm-node volume failover shop_data";
  const output = await type("The only manager is lost", {
    [failover]: `(swarm-node deploy 2>&1 || true); ${failover}`,
  });
  expect(output).toContain(`to use the standby copy: ${failover}`);
  expect(output).toContain("would start with the older data");
  await type("The only manager is lost", {}, 1);
  expect(await orders()).toBe("1|honey\n2|wax\n3|pollen");
});

// @module-tag docker
// @module-tag hosts
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import type { TaskJson } from "@waggle/client";
import {
  createDocker,
  type Docker,
  lines,
  startSwarm,
  type TestSwarm,
  waitUntil,
  NODE_USER,
} from "@waggle/local-swarm/testing";
import { afterAll, beforeAll, describe, expect, test } from "vitest";

const STACKS = join(import.meta.dirname, "../../fixtures/stacks");
const SHOP = join(STACKS, "shop/docker-compose.yml");
const COMPOSE = join(STACKS, "compose/compose.yaml");

let swarm: TestSwarm;
let docker: Docker;

beforeAll(async () => {
  // The services of a stack share a network. Only one node per machine supports networks.
  swarm = await startSwarm({ managers: 1, workers: 1, lab: true });
  const { socketPath } = swarm.managers[0]!;
  docker = createDocker({ directory: swarm.directory, socketPath });
});

afterAll(() => swarm.stop());

async function inspect(service: string): Promise<Record<string, unknown>> {
  const [found] = JSON.parse(await docker.run("service", "inspect", service)) as [
    { readonly Spec: Record<string, unknown> },
  ];
  return found.Spec;
}

async function names(kind: string): Promise<string[]> {
  const format = ["--format", "{{.Name}}"];
  return lines(await docker.run(kind, "ls", ...format)).sort();
}

function ids(tasks: readonly TaskJson[]): string[] {
  return tasks.map((task) => task.ID).sort();
}

describe("a Compose file of version 3 with all features", () => {
  test("is refused while an external object is missing", async () => {
    const refused = await docker.result("stack", "deploy", "-c", SHOP, "shop");
    expect(refused.code).toBe(1);
    expect(refused.stderr).toMatch(/network "shared-back" is declared as external, but could not/);
    await docker.run("network", "create", "-d", "overlay", "--attachable", "shared-back");
    await docker.run("secret", "create", "shared_token", join(STACKS, "shop/session_key.txt"));
  });

  test("is deployed completely", async () => {
    const deployed = await docker.run("stack", "deploy", "--detach", "-c", SHOP, "shop");
    expect(lines(deployed).sort()).toEqual([
      "Creating config web_conf-v1",
      "Creating network shop_front",
      "Creating secret shop_session_key",
      "Creating service shop_db",
      "Creating service shop_web",
    ]);
    expect(await inspect("shop_web")).toMatchObject({
      Labels: { "com.docker.stack.namespace": "shop", "traefik.enable": "true" },
      Mode: { Replicated: { Replicas: 2 } },
      UpdateConfig: { Order: "start-first", FailureAction: "rollback", Delay: 10e9 },
      RollbackConfig: { Parallelism: 0 },
      EndpointSpec: {
        Ports: [
          { TargetPort: 53, PublishedPort: 18_053, Protocol: "udp", PublishMode: "host" },
          { TargetPort: 80, PublishedPort: 18_080, Protocol: "tcp", PublishMode: "ingress" },
          { TargetPort: 443, PublishedPort: 18_443, Protocol: "tcp", PublishMode: "ingress" },
        ],
      },
      TaskTemplate: {
        ContainerSpec: {
          Image: "nginx:1.27-alpine",
          Hostname: "web-{{.Task.Slot}}",
          Env: ["A=from file", "LOG_LEVEL=debug", "TZ=Europe/Berlin"],
          StopGracePeriod: 20e9,
          Healthcheck: { Test: ["CMD", "true"], Interval: 30e9, Retries: 3 },
          Ulimits: [{ Name: "nofile", Soft: 20_000, Hard: 40_000 }],
          Mounts: [
            { Type: "volume", Source: "shop_uploads", Target: "/srv/uploads" },
            { Type: "tmpfs", Target: "/tmp", TmpfsOptions: { SizeBytes: 1_048_576 } },
          ],
          Secrets: [
            { SecretName: "shared_token", File: { Name: "shared_token", Mode: 0o444 } },
            { SecretName: "shop_session_key", File: { Name: "key", UID: "103", Mode: 0o440 } },
          ],
          Configs: [{ ConfigName: "web_conf-v1", File: { Name: "/etc/web.conf" } }],
        },
        LogDriver: { Name: "json-file", Options: { "max-size": "10m" } },
        Placement: { Constraints: ["node.role == worker"], MaxReplicas: 1 },
        Resources: { Limits: { NanoCPUs: 5e8 }, Reservations: { MemoryBytes: 20 * 2 ** 20 } },
        RestartPolicy: { Condition: "on-failure", MaxAttempts: 3, Window: 120e9 },
      },
    });
    expect(await inspect("shop_db")).toMatchObject({ EndpointSpec: { Mode: "dnsrr" } });
    const pretty = await docker.run("service", "inspect", "--pretty", "shop_web");
    expect(pretty).toMatch(/Networks: (shared-back shop_front|shop_front shared-back)/);
    const subnet = await docker.run(
      ...["network", "inspect", "shop_front", "-f", "{{(index .IPAM.Config 0).Subnet}}"],
    );
    expect(subnet).toBe("10.77.0.0/24\n");
  });

  test("is listed", async () => {
    expect(await docker.run("stack", "ls", "--format", "{{.Name}} {{.Services}}")).toBe("shop 2\n");
    const services = ["stack", "services", "shop", "--format", "{{.Name}} {{.Mode}} {{.Ports}}"];
    expect(lines(await docker.run(...services)).sort()).toEqual([
      "shop_db replicated ",
      "shop_web replicated *:18080->80/tcp, *:18443->443/tcp",
    ]);
    await waitUntil("tasks of both services", async () => {
      const { stdout } = await docker.result("stack", "ps", "shop", "--format", "{{.Name}}");
      return new Set(lines(stdout)).size === 3 ? true : undefined;
    });
  });

  test("changes nothing when it is deployed again", async () => {
    const before = await Promise.all(["shop_web", "shop_db"].map(inspect));
    const again = await docker.run("stack", "deploy", "--detach", "-c", SHOP, "shop");
    expect(again).toMatch(/Updating service shop_web/);
    expect(await Promise.all(["shop_web", "shop_db"].map(inspect))).toEqual(before);
  });

  test("is removed with everything that it created, and nothing else", async () => {
    expect((await docker.result("secret", "rm", "shop_session_key")).stderr).toMatch(
      /secret 'shop_session_key' is in use by the following service: shop_web/,
    );
    await docker.run("stack", "rm", "shop");
    expect(await names("secret")).toEqual(["shared_token"]);
    expect(await names("config")).toEqual([]);
    expect(await names("network")).toEqual(["ingress", "shared-back"]);
    await docker.run("secret", "rm", "shared_token");
    expect(await docker.run("network", "prune", "-f")).toMatch(/shared-back/);
  });
});

describe("a Compose file without a version", () => {
  let workers: TaskJson[];
  const serviceId = async (name: string): Promise<string> =>
    (await docker.run("service", "inspect", "-f", "{{.ID}}", name)).trim();

  test("runs", async () => {
    await docker.run("stack", "deploy", "--detach", "-c", COMPOSE, "jobs");
    workers = await swarm.running(await serviceId("jobs_worker"), 2);
    await swarm.running(await serviceId("jobs_mail-worker"), 2);
  });

  test("restarts nothing when it is deployed again", async () => {
    await docker.run("stack", "deploy", "--detach", "-c", COMPOSE, "jobs");
    // This change replaces tasks. So if the previous deployment had replaced any, they would be
    // visible by now.
    await docker.run("service", "scale", "-d", "jobs_worker=3");
    const id = await serviceId("jobs_worker");
    const grown = await swarm.running(id, 3);
    expect(ids(grown)).toEqual(expect.arrayContaining(ids(workers)));
    expect(await swarm.tasks(id)).toHaveLength(3);
  });

  test("replaces only changed services, and prunes removed ones", async () => {
    const changed = join(swarm.directory, "changed.yaml");
    await writeFile(
      changed,
      `services:
  worker:
    image: process
    command: sleep 1000
    networks: [host]
networks:
  host:
    external: true
`,
    );
    await docker.run("stack", "deploy", "--detach", "--prune", "-c", changed, "jobs");
    const services = ["stack", "services", "jobs", "--format", "{{.Name}}"];
    expect(await docker.run(...services)).toBe("jobs_worker\n");
    // The service may be scaled down before its last task is replaced.
    const id = await serviceId("jobs_worker");
    await expect
      .poll(async () => (await swarm.running(id, 1))[0]!.Spec)
      .toMatchObject({ ContainerSpec: { Args: ["sleep", "1000"] } });
    expect(ids(workers)).not.toContain((await swarm.running(id, 1))[0]!.ID);
  });

  test("can be removed while its tasks are stopping", async () => {
    // The tasks ignore their stop signal, and end when a file exists.
    const [file, end] = [join(swarm.directory, "slow.yaml"), join(swarm.directory, "end")];
    const command = ["sh", "-c", `trap '' TERM; until [ -e ${end} ]; do sleep 0.1; done`];
    const worker = {
      image: "process",
      user: NODE_USER,
      command,
      stop_grace_period: "1m",
      deploy: { replicas: 2 },
    };
    await writeFile(file, JSON.stringify({ services: { worker } }));
    await docker.run("stack", "deploy", "--detach", "-c", file, "slow");
    await swarm.running(await serviceId("slow_worker"), 2);
    await docker.run("stack", "rm", "slow");
    expect(await names("network")).not.toContain("slow_default");
    const { stdout } = await docker.result("stack", "ps", "slow", "--format", "{{.CurrentState}}");
    expect(stdout).toMatch(/Running/);
    await writeFile(end, "");
    await waitUntil("the tasks to be gone", async () =>
      (await docker.result("stack", "ps", "slow")).code === 1 ? true : undefined,
    );
    await docker.run("stack", "rm", "jobs");
  });
});

test("secrets and configs: create, inspect, ls and rm", async () => {
  const file = join(STACKS, "shop/web.conf");
  const id = (await docker.run("config", "create", "-l", "a=b", "conf", file)).trim();
  const pretty = await docker.run("config", "inspect", "--pretty", "conf");
  expect(pretty).toMatch(/Data:\nlisten 80;/);
  expect(await docker.run("config", "ls", "-q", "--filter", "label=a=b")).toBe(`${id}\n`);
  expect((await docker.result("config", "create", "conf", file)).stderr).toMatch(/already exists/);
  await docker.run("config", "rm", "conf");
  await docker.run("secret", "create", "key", file);
  expect(await docker.run("secret", "inspect", "key")).not.toContain("Data");
  expect((await docker.result("secret", "inspect", "none")).stderr).toMatch(
    /no such secret|not found/i,
  );
  await docker.run("secret", "rm", "key");
});

import { copyFile, mkdir, writeFile } from "node:fs/promises";
import { machine } from "node:os";
import { basename, join, resolve } from "node:path";
import { createDocker, type Docker, waitUntil } from "@waggle/local-swarm/testing";
import { createHosts, type Host, type Hosts, loadTestImage } from "@waggle/test-hosts";
import { afterAll, beforeAll, describe, expect, inject, test } from "vitest";
import { createPlainProject, type PlainProject } from "./plain-project.ts";

const tags = ["engines", "nft", "conntrack", "curl"];

const APP = resolve(import.meta.dirname, "..", "..");

/** With the extensions that it loads for the node's rules. */
const IPTABLES = [
  "iptables",
  "iptables-restore",
  ...["standard", "conntrack", "comment"].map(
    (name) => `/usr/lib/${machine()}-linux-gnu/xtables/libxt_${name}.so`,
  ),
];

/** `node:26-slim` has these. The programs of BusyBox with their names lack options. */
const UTIL_LINUX = ["mount", "nsenter", "setpriv", "unshare"];

/**
 * Builds `node:test`, which replaces `node:26-slim`, because test hosts cannot reach a registry.
 */
async function makeBaseImage(host: Host, context: string): Promise<void> {
  await loadTestImage(host, {
    reference: "node:files",
    programs: [
      process.execPath,
      "ip",
      "bridge",
      "nft",
      "conntrack",
      "sh",
      ...IPTABLES,
      ...UTIL_LINUX,
    ],
    folders: ["/run", "/usr/bin"],
    config: { Env: ["PATH=/usr/local/bin:/usr/bin:/bin", "XTABLES_LIBDIR=/bin"] },
  });
  const file = join(context, "Dockerfile");
  await writeFile(file, "FROM node:files\nRUN mkdir -p /var && ln -s ../run /var/run\n");
  await host.docker(["build", "--tag", "node:test", context]);
}

describe("the node in a container", { tags }, () => {
  let project: PlainProject;
  let hosts: Hosts;
  let host: Host;
  /** The node, controlled from its host. */
  let node: Docker;

  beforeAll(async () => {
    project = await createPlainProject();
    hosts = await createHosts({ count: 1, engines: true });
    host = hosts.get("h1");
    await loadTestImage(host);
    const context = join(project.directory, "image");
    await mkdir(context);
    await makeBaseImage(host, context);
    const packed = inject("packedApp");
    await copyFile(packed, join(context, basename(packed)));
    const options = ["--build-arg", "NODE_IMAGE=node:test", "--file", join(APP, "Dockerfile")];
    await host.docker(["build", "--tag", "swarm-node", ...options, context]);
  });
  afterAll(async () => {
    await hosts.close();
    await project.remove();
  });

  const untilTasksRun = async (service: string): Promise<string> =>
    waitUntil(
      `the tasks of ${service}`,
      async () => {
        const format = [
          "--filter",
          "desired-state=running",
          "--format",
          "{{.ID}} {{.CurrentState}}",
        ];
        const tasks = (await node.run("service", "ps", service, ...format)).trim().split("\n");
        const running = tasks.filter((task) => task.includes(" Running "));
        return running.length === 2
          ? running.map((task) => task.split(" ")[0]).join(" ")
          : undefined;
      },
      { describe: () => node.run("service", "ps", "--no-trunc", service) },
    );
  const untilPublished = async (port: number): Promise<void> => {
    const url = `http://${host.address}:${port}/none`;
    await waitUntil(
      `an answer at port ${port}`,
      async () =>
        (await host.run(["curl", "--silent", "--max-time", "5", url])).includes("404") || undefined,
    );
  };

  test("runs containers of its host and its own processes, and stops properly", async () => {
    const data = join(host.directory, "waggle");
    const volumes = [`${data}:/var/lib/waggle`, `${host.engineSocket}:/var/run/docker.sock`];
    const rights = ["--cap-add=NET_ADMIN", "--cap-add=SYS_ADMIN"];
    const confinement = ["systempaths=unconfined", "apparmor=unconfined"];
    await host.docker([
      ...["run", "--detach", "--name=node", "--init", "--network=host", "--ipc=host", ...rights],
      ...confinement.map((option) => `--security-opt=${option}`),
      ...volumes.map((volume) => `--volume=${volume}`),
      ...["swarm-node", "run", "--listen-addr", `${host.address}:2377`],
    ]);
    node = createDocker({ directory: host.directory, socketPath: join(data, "docker.sock") });
    await waitUntil("the node", () => node.run("info"));
    await node.run("swarm", "init");
    const secretFile = join(project.directory, "package.json");
    await node.run("secret", "create", "word", secretFile);
    const create = (name: string, port: number, ...rest: string[]): Promise<string> =>
      node.run(
        ...["service", "create", "--detach", "--name", name, "--replicas", "2"],
        ...["--publish", `${port}:80`, ...rest],
      );
    await create(
      "web",
      8080,
      "--secret=word",
      "waggle-test:1",
      "httpd",
      "-f",
      "-h",
      "/run/secrets",
    );
    await create("plain", 8081, "process", "busybox", "httpd", "-f", "-p", "80", "-h", "/");
    const tasks = await untilTasksRun("web");
    await untilTasksRun("plain");
    await untilPublished(8080);
    // Other machines need this rule.
    expect(await host.run(["iptables", "-S", "DOCKER-USER"])).toContain("-j WAGGLE");
    // The other replica may not listen yet.
    await expect
      .poll(() => host.run(["curl", "--silent", `http://${host.address}:8080/word`]))
      .toContain('"name": "plain"');
    await untilPublished(8081);

    // Within the grace period. After it, the exit code would be 137.
    await host.docker(["stop", "node"]);
    expect(await host.docker(["inspect", "--format", "{{.State.ExitCode}}", "node"])).toBe("0\n");
    await untilPublished(8080);

    await host.docker(["start", "node"]);
    await waitUntil("the node", () => node.run("info"));
    expect(await untilTasksRun("web")).toBe(tasks);
    await untilTasksRun("plain");
  });
});

import { rm, symlink } from "node:fs/promises";
import { join } from "node:path";
import { createTestNode, formSwarm } from "@waggle/local-swarm/testing";
import { createHosts, type Host, loadTestImage } from "@waggle/test-hosts";
import { expect, onTestFinished, test } from "vitest";
import { allowSsh, createServer } from "../server.ts";

const STACK = join(import.meta.dirname, "../../fixtures/stacks/traefik/compose.yaml");
const tags = ["engines", "nft", "conntrack", "curl", "sshd", "traefik"];

test("Traefik, deployed over ssh, routes after restarts and updates", { tags }, async () => {
  const hosts = await createHosts({ count: 3, engines: true });
  onTestFinished(() => hosts.close());
  const [first, second] = hosts.all as [Host, Host];
  const server = await createServer(first);
  await symlink(first.engineSocket, join(server.run, "docker.sock"));
  const nodes = hosts.all.map((host) =>
    createTestNode({
      name: host.name,
      directory: host.directory,
      listenAddress: host.address,
      keepsTasks: true,
      ...(host === first
        ? { launcher: server.launcher, flags: ["--take-docker-socket"] }
        : { launcher: host.command([]), engine: host.engineSocket }),
    }),
  );
  const [ssh, IMAGE, traefik] = await Promise.all([
    allowSsh(first, server),
    // Traefik needs the loader of the C library, which comes with any program.
    loadTestImage(hosts.all, { programs: ["hostname"] }),
    first.run(["sh", "-c", "command -v traefik"]),
    ...nodes.map((node) => node.start()),
  ]);
  await formSwarm(nodes.slice(0, 1), nodes.slice(1));

  const docker = (line: string, env = {}): Promise<string> =>
    second.docker(line.split(" "), { env: { ...ssh, ...env } });
  const deploy = (VERSION: string): Promise<string> =>
    docker(`stack deploy --resolve-image=never -c ${STACK} site`, {
      IMAGE,
      TRAEFIK: traefik.trim(),
      VERSION,
    });
  /**
   * Traefik asks each task once in a round, but the order changes. Five requests always contain a
   * whole round of three.
   */
  const answers = async (): Promise<string[]> => {
    const urls = [...Array<string>(5).fill("http://blog.test/"), "http://wiki.test/"];
    const text = await second.run([
      "curl",
      "-sm2",
      "--connect-to",
      `::${second.address}:`,
      ...urls,
    ]);
    return [...new Set(text.trim().split("\n"))].sort();
  };
  const routes = (version: string): Promise<void> =>
    expect
      .poll(answers)
      .toEqual([...["h1", "h2", "h3"].map((on) => `blog ${version} ${on}`), `wiki ${version} h3`]);
  const proxy = (): Promise<string> => docker("ps --quiet --filter name=site_traefik");

  const managerId = (await docker("info --format {{.Swarm.NodeID}}")).trim();
  onTestFinished(() => rm(`/dev/shm/waggle-${managerId}`, { recursive: true, force: true }));
  await deploy("1");
  await routes("1");
  const before = await proxy();
  expect(before).toMatch(/^\w+\n$/);

  for (const node of nodes) {
    await node.stop();
    await node.start();
    await expect.poll(() => docker("node ls --format {{.Status}}")).toBe("Ready\n".repeat(3));
    await routes("1");
  }

  // The new tasks have other addresses, which Traefik can learn only through its socket.
  await deploy("2");
  await routes("2");
  expect(await proxy()).toBe(before);
});

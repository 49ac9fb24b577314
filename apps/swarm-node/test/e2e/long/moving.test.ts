import { readFile, writeFile } from "node:fs/promises";
import { join, resolve } from "node:path";
import { createLaptop, type Laptop } from "@waggle/local-swarm/testing";
import { type Host, loadTestImage } from "@waggle/test-hosts";
import { afterAll, beforeAll, describe, expect, test } from "vitest";

const PAGE = resolve(import.meta.dirname, "../../../../../docs/MOVING.md");

/**
 * `web` fetches a page from `db` on the other host, again and again. Docker Swarm needs IPVS for
 * virtual IPs and ingress ports.
 */
const stackOf = (port: number): string => `
version: "3.8"
x-common: &common { image: "waggle-test:1", stop_grace_period: 0s }
services:
  db:
    <<: *common
    command: [sh, -c, "echo started $$(cat /run/secrets/password) >>/data/log; exec httpd -f -h /data"]
    secrets: [password]
    volumes: ["data:/data"]
    deploy: { endpoint_mode: dnsrr, placement: { constraints: [node.labels.disk==ssd] } }
  web:
    <<: *common
    command: [sh, -c, "httpd -h /tmp; while sleep 0.2; do timeout 2 wget -qO /tmp/log http://db/log; done"]
    ports: [{ target: 80, published: ${port}, mode: host }]
    deploy: { endpoint_mode: dnsrr, placement: { constraints: [node.hostname==h1] } }
volumes: { data: {} }
secrets: { password: { external: true } }
`;

const tags = ["engines", "sshd", "nft", "conntrack", "curl", "bash"];

describe("docs/MOVING.md, with a real Docker Swarm", { tags }, () => {
  let laptop: Laptop;
  let h1: Host;
  let h2: Host;

  const get = (port: number) =>
    laptop.host.run(["curl", "-fsSm5", `http://${h1.address}:${port}/log`]).catch(String);

  /** Runs the commands of a section of the page. */
  async function follow(section: number): Promise<string> {
    const text = (await readFile(PAGE, "utf8")).split(/^## /m)[section]!;
    const blocks = [...text.matchAll(/^```sh\n([^`]+)```/gm)].map(([, lines]) => lines);
    return laptop.shell(blocks.join("").replaceAll(/\bhost(\d)/g, "h$1"), { timeoutMs: 200_000 });
  }

  beforeAll(async () => {
    laptop = await createLaptop({ servers: 2, engines: true });
    [h1, h2] = laptop.servers as [Host, Host];
    await loadTestImage([...laptop.servers, laptop.host]);
    await h1.docker(["swarm", "init", "--advertise-addr", h1.address]);
    const token = (await h1.docker(["swarm", "join-token", "-q", "worker"])).trim();
    await h2.docker(["swarm", "join", "--token", token, h1.address]);
    await h1.docker(["node", "update", "--label-add", "disk=ssd", "h2"]);
    await laptop.shell("printf honey | ssh root@h1 docker secret create password -");
    for (const [name, port] of Object.entries({ blog: 8081, shop: 8080 })) {
      const file = join(laptop.host.directory, "stack.yaml");
      await writeFile(file, stackOf(port));
      await h1.docker(["stack", "deploy", "--resolve-image=never", "-c", file, name]);
    }
  });

  afterAll(() => laptop.close());

  test("one stack moves with its volume and secret, and the other stays", async () => {
    await expect.poll(() => get(8080)).toBe("started honey\n");
    expect(await follow(1)).toContain("Docker Swarm runs there too");
    expect(await h2.run(["/usr/local/bin/swarm-node", "doctor"]).catch(String)).toMatch(
      /with other ports/,
    );
    expect(await follow(2)).toContain("disk:ssd");
    expect(await follow(3)).toContain("shop_db");
    await expect.poll(() => get(8080)).toBe("started honey\n");
    expect(await follow(4)).toContain("shop_db.1 h2");
    await expect.poll(() => get(8080)).toBe("started honey\nstarted honey\n");
    await h2.run([
      "sh",
      "-c",
      "docker exec $(docker ps -qf name=blog_db) sh -c 'echo 2 >>/data/log'",
    ]);
    await expect.poll(() => get(8081)).toBe("started honey\n2\n");
  });

  test("its tasks continue when the Engines leave Docker Swarm", async () => {
    await follow(5);
    await laptop.run(["exec", "shop_db.1", "sh", "-c", "echo left >>/data/log"]);
    await expect.poll(() => get(8080)).toBe("started honey\nstarted honey\nleft\n");
  });
});

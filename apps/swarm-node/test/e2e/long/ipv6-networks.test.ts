import { afterAll, beforeAll, describe, expect, test } from "vitest";
import {
  createDocker,
  createTestNode,
  type Docker,
  formSwarm,
  lines,
  type LocalNode,
  waitUntil,
} from "@waggle/local-swarm/testing";
import { createHosts, type Host, type Hosts, loadTestImage } from "@waggle/test-hosts";

const tags = ["engines", "curl", "nft", "wg", "wireguard-go"];

const WAIT = { pollMs: 200 };

/**
 * Answers with the client's address, and at `/NAME` with the status from the IPv6 address of that
 * name.
 */
const SERVER = `
  const http = require("node:http");
  http.createServer(({ url, socket }, response) => {
    if (url === "/") return response.end(socket.remoteAddress);
    http.get({ host: url.slice(1), family: 6, agent: false }, (answer) => {
      response.end(answer.statusCode + " from " + answer.socket.remoteAddress);
      answer.resume();
    }).on("error", (error) => response.writeHead(502).end(String(error)));
  }).listen(3000);`;

const addressOf = ({ name }: Host): string => `2001:db8::${name.slice(1)}`;

describe("networks with IPv6, on nodes with IPv6 addresses", { tags }, () => {
  let set: Hosts | undefined;
  let hosts: readonly Host[] = [];
  let nodes: readonly LocalNode[] = [];
  let docker: Docker;
  let image = "";

  const run = (command: string, ...more: string[]): Promise<string> =>
    docker.run(...command.split(" "), ...more);

  beforeAll(async () => {
    set = await createHosts({ count: 2, engines: true });
    hosts = set.all;
    for (const host of hosts) {
      await host.run(["ip", "addr", "add", `${addressOf(host)}/64`, "dev", "eth0", "nodad"]);
    }
    nodes = hosts.map((host) =>
      createTestNode({
        name: host.name,
        directory: host.directory,
        launcher: host.command([]),
        listenAddress: `[${addressOf(host)}]:2377`,
        engine: host.engineSocket,
      }),
    );
    // With the id of an image, nodes ask no registry.
    [image] = await Promise.all([
      loadTestImage(hosts.slice(1)),
      ...nodes.map((node) => node.start()),
    ]);
    await formSwarm([nodes[0]!], [nodes[1]!]);
    docker = createDocker({ directory: hosts[0]!.directory, socketPath: nodes[0]!.socketPath });
    await run("network create -d overlay --ingress --ipv6 ingress");
    await run(
      "network create -d overlay --ipv6 --subnet fd00:5::/64 --opt encrypted --attachable front",
    );
    const create = "service create --detach --network front --constraint";
    await run(
      `${create} node.hostname==h1 --name api -p 8080:3000 process`,
      process.execPath,
      "-e",
      SERVER,
    );
    await run(
      `${create} node.hostname==h2 --stop-grace-period 1s --name web -p 8081:80 ${image} sh -c`,
      "echo web >/www/index.html; exec httpd -f -h /www",
    );
  });

  afterAll(async () => {
    await Promise.all(nodes.map((node) => node.stop()));
    await set?.close();
  });

  const untilAnswered = (from: Host, url: string): Promise<string> =>
    waitUntil(url, () => from.run(["curl", "-sS", "--fail-with-body", "-m", "5", url]), WAIT);

  test("published ports answer at the IPv6 and IPv4 addresses of every host", async () => {
    for (const [index, host] of hosts.entries()) {
      const other = hosts[1 - index]!;
      expect(await untilAnswered(other, `http://[${addressOf(host)}]:8080`)).toMatch(/^fd\w+:/);
      expect(await untilAnswered(other, `http://${host.address}:8080`)).toMatch(/^::ffff:10\./);
      await untilAnswered(other, `http://[${addressOf(host)}]:8081`);
    }
  });

  test("a process reaches a container by name, at the addresses that inspect shows", async () => {
    const vips = await run(
      "service inspect web -f",
      "{{range .Endpoint.VirtualIPs}}{{println .Addr}}{{end}}",
    );
    const [taskId = ""] = lines(await run("service ps -q --no-trunc web"));
    const own = await run(
      `inspect ${taskId} -f`,
      "{{range .NetworksAttachments}}{{println .Addresses}}{{end}}",
    );
    for (const [name, shown] of [
      ["web", vips],
      ["tasks.web", own],
    ] as const) {
      const [address] = /fd00:5::\w+(?=\/64)/.exec(shown)!;
      expect(await untilAnswered(hosts[0]!, `http://127.0.0.1:8080/${name}`)).toBe(
        `200 from ${address}`,
      );
    }
  });

  test("an attached container reaches a process through its virtual IP", async () => {
    const local = createDocker({
      directory: hosts[1]!.directory,
      socketPath: nodes[1]!.socketPath,
    });
    const command = `run --rm --network front ${image} timeout 5 wget -qO- http://api:3000/`;
    const answer = await waitUntil("an answer", () => local.run(...command.split(" ")), WAIT);
    expect(answer).toMatch(/^fd00:5::/);
  });

  test("a container reaches a process by name", async () => {
    const [container = ""] = lines(await hosts[1]!.docker(["ps", "-q"]));
    const wget = ["exec", container, "timeout", "5", "wget", "-qO-", "http://tasks.api:3000/"];
    expect(await waitUntil("an answer", () => hosts[1]!.docker(wget), WAIT)).toMatch(/^fd00:5::/);
  });
});

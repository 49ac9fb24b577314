import { once } from "node:events";
import { readdir, rm } from "node:fs/promises";
import { createServer as createHttpServer } from "node:http";
import { join } from "node:path";
import {
  type RunningCommand,
  startCommand,
  swarmNodeProgram,
  waitUntil,
} from "@waggle/local-swarm/testing";
import { createHosts, type Host, type Hosts } from "@waggle/test-hosts";
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from "vitest";
import { createServer, type Server } from "../server.ts";

const USUAL = "/var/run/docker.sock";

describe("the sockets of a node that root runs", { tags: ["hosts", "curl", "setpriv"] }, () => {
  let hosts: Hosts;
  let host: Host;
  let server: Server;

  beforeAll(async () => {
    hosts = await createHosts({ count: 1, engines: false });
    host = hosts.all[0]!;
    server = await createServer(host);
  });
  afterAll(() => hosts.close());

  const start = (...line: string[]): RunningCommand =>
    startCommand(server.launcher[0]!, [...server.launcher.slice(1), ...line]);

  const run = (name: string, ...flags: string[]): RunningCommand => {
    const data = `--data-dir=${join(host.directory, name)}`;
    const node = start(...swarmNodeProgram(), "run", data, "--listen-addr=127.0.0.1:0", ...flags);
    onTestFinished(() => stop(node));
    return node;
  };

  const socketOf = (node: RunningCommand): Promise<string> =>
    waitUntil("the node", () => /unix:\/\/(.+)\n/.exec(node.output())?.[1]);

  async function stop(node: RunningCommand, signal: NodeJS.Signals = "SIGTERM"): Promise<void> {
    node.process.kill(signal);
    await node.result;
  }

  /** The name of the server. Empty if none answers. */
  async function whoIsAt(socket: string, user = "root", path = "/swarm"): Promise<string> {
    const as = ["setpriv", `--reuid=${user}`, "--regid=5000", "--init-groups"];
    const curl = ["curl", "-si", "--unix-socket", socket, `http://docker${path}`];
    const { stdout } = await start(...as, ...curl).result;
    return /^server: (\w+)/im.exec(stdout)?.[1] ?? "";
  }

  /** Replaces the usual socket, as an Engine does at its start. */
  async function startEngine(name: string): Promise<void> {
    const engine = createHttpServer((_, response) => response.setHeader("Server", name).end());
    await rm(join(server.run, "docker.sock"), { force: true });
    await once(engine.listen(join(server.run, "docker.sock")), "listening");
    onTestFinished(() => engine.close().closeAllConnections());
  }

  test("are for the group docker or another, and the one in the data directory for root", async () => {
    const own = run("b", "--socket=/run/new/api", "--socket-group=guests");
    const shared = await socketOf(run("a"));
    const old = join(host.directory, "a", "docker.sock");
    const matrix: string[][] = [];
    for (const socket of [shared, await socketOf(own), old]) {
      matrix.push(await Promise.all(["root", "deploy", "guest"].map((as) => whoIsAt(socket, as))));
    }
    expect(matrix).toEqual([
      ["Waggle", "Waggle", ""],
      ["Waggle", "", "Waggle"],
      ["Waggle", "", ""],
    ]);
    expect((await run("c", "--socket-group=nosuch").result).stderr).toContain(
      'cannot be given to the group "nosuch"',
    );
  });

  test("include the Engine's, also after its restart, until the node stops", async () => {
    await startEngine("First");
    const node = run("a", "--take-docker-socket");
    await socketOf(node);
    expect([await whoIsAt(USUAL, "deploy"), await whoIsAt(USUAL, "guest")]).toEqual(["Waggle", ""]);
    expect(await whoIsAt(USUAL, "root", "/images/json")).toBe("First");
    expect((await run("b", "--take-docker-socket").result).stderr).toContain("another node has it");

    await startEngine("Second");
    await expect.poll(() => whoIsAt(USUAL)).toBe("Waggle");
    expect(await whoIsAt("/run/docker-engine.sock")).toBe("Second");
    await stop(node);
    expect(await whoIsAt(USUAL)).toBe("Second");
  });

  test("go back to the Engine when a crashed node starts without the option", async () => {
    await startEngine("Engine");
    for (let crash = 0; crash < 2; crash++) {
      const node = run("a", "--take-docker-socket");
      await socketOf(node);
      await stop(node, "SIGKILL");
    }
    const node = run("a");
    await socketOf(node);
    expect(await whoIsAt(USUAL)).toBe("Engine");
    await stop(node);
    expect(await readdir(join(server.run, "waggle"))).toEqual([]);
    expect(await readdir(server.run)).not.toContain("docker-engine.sock");
  });
});

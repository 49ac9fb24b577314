import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { loadProject } from "@waggle/compose";
import { deployProject } from "@waggle/deploy";
import { HostSwarm } from "@waggle/local-swarm/testing";
import { loadTestImage, provideBuildx, type Registry, startRegistry } from "@waggle/test-hosts";
import { folderWith } from "../../../../../packages/deploy/test/shipping.ts";

const IDLE = {
  command: ["sleep", "9999"],
  network_mode: "none",
  stop_signal: "SIGKILL",
  deploy: { update_config: { monitor: "10ms" } },
};

describe("after the tag of a base has moved", { tags: ["engines", "registry"] }, () => {
  let swarm: HostSwarm;
  let registry: Registry;
  beforeAll(async () => {
    swarm = await HostSwarm.create({ managers: 1, workers: 0 });
    await Promise.all([loadTestImage(swarm.hosts.all), swarm.start()]);
    registry = await startRegistry(swarm.machines[0]!.host);
  });
  afterAll(() => swarm.close());

  async function setup(name: string, builder: "manager" | "buildx") {
    const { host, node } = swarm.machines[0]!;
    const base = `${registry.address}/${name}`;
    const home = await folderWith();
    if (builder === "buildx") await provideBuildx(join(home, ".docker"));
    const env = {
      HOME: home,
      PATH: builder === "buildx" ? process.env["PATH"] : home,
      DOCKER_HOST: `unix://${builder === "manager" ? `${home}/none` : host.engineSocket}`,
    };
    const directory = await folderWith({
      Dockerfile: `ARG BASE\nFROM $BASE AS root\nFROM root\nCOPY . /code`,
      "Dockerfile.dockerignore": "ignored",
      ignored: "",
      "own.Dockerfile": `FROM ${base}\nVOLUME /data\nCOPY code /code/`,
    });
    const build = { args: { BASE: base } };
    const services = {
      db: { ...IDLE, build, volumes: ["rows:/data"] },
      own: { ...IDLE, build: { dockerfile: "own.Dockerfile" } },
      web: { ...IDLE, build: { dockerfile_inline: `FROM ${base}\nCOPY code /code/` } },
    };
    const file = { name, services, volumes: { rows: {} } };
    await writeFile(join(directory, "compose.yaml"), JSON.stringify(file));
    /** Leaves the image only in the registry, so that the builder is like a new one. */
    const publish = async (version: number): Promise<void> => {
      const input = `FROM waggle-test:1\nENV VERSION=${version} STACK=${name}`;
      await host.docker(["build", "--tag", base, "-"], { input });
      await host.docker(["push", base]);
      await host.docker(["rmi", "--force", base]);
    };
    /** Resolves to the version of each service's base, and its code. */
    const deploy = async (code: string, pull: string[] = []): Promise<string[]> => {
      await writeFile(join(directory, "code"), code);
      await deployProject(node.client, await loadProject({ directory }), { env, pull });
      const read = "echo $VERSION $(cat /code/code) $(ls /code | grep ignored)";
      const running = Object.keys(services).map(async (key) => {
        const filter = `--filter=label=com.docker.swarm.service.name=${name}_${key}`;
        const [id = ""] = (await host.docker(["ps", "--quiet", filter])).split("\n");
        return `${key} ${(await host.docker(["exec", id, "sh", "-c", read])).trim()}`;
      });
      return Promise.all(running);
    };
    return { publish, deploy };
  }

  async function check(builder: Parameters<typeof setup>[1]): Promise<void> {
    const { publish, deploy } = await setup(`by-${builder}`, builder);
    await publish(1);
    expect(await deploy("a")).toEqual(["db 1 a", "own 1 a", "web 1 a"]);
    await publish(2);
    expect(await deploy("b")).toEqual(["db 1 b", "own 1 b", "web 2 b"]);
    await publish(3);
    expect(await deploy("b", ["db"])).toEqual(["db 3 b", "own 1 b", "web 3 b"]);
    await publish(4);
    await swarm.machines[0]!.node.client.stacks.remove(`by-${builder}`);
    expect((await deploy("c"))[0]).toBe("db 3 c");
  }

  const TITLE = "a service with data gets new code on its old base, until it is pulled";
  test(`on a manager, ${TITLE}`, () => check("manager"));
  test(`with buildx, ${TITLE}`, { tags: ["new-engine"] }, () => check("buildx"));
});

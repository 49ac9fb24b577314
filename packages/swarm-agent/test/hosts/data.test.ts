import { mkdir, readFile, writeFile } from "node:fs/promises";
import { afterAll, beforeAll, describe, expect, test, vi } from "vitest";
import type { KeptVolume, Mount, Task } from "@waggle/swarm-state";
import { STACK_LABEL } from "@waggle/swarm-state/internal";
import {
  createHosts,
  type Host,
  type Hosts,
  loadTestImage,
  startRegistry,
} from "@waggle/test-hosts";
import type { Executor } from "../../src/index.ts";
import { testFolder } from "../support/folder.ts";
import { logTexts, never } from "../support/processes.ts";
import { openExecutor, openTask } from "../support/real-engine.ts";

const step = { signal: never };
const service = { name: "shop_db", labels: { [STACK_LABEL]: "shop" } };

vi.setConfig({ testTimeout: 60_000, hookTimeout: 60_000 });

describe("data on a real Engine", { tags: ["engines"] }, () => {
  let hosts: Hosts;
  let host: Host;
  let image: string;

  beforeAll(async () => {
    hosts = await createHosts({ count: 1, engines: true });
    host = hosts.get("h1");
    image = await loadTestImage(host, { config: { Volumes: { "/store/db/": {} } } });
  });
  afterAll(() => hosts.close());

  /** Runs a task that adds a line to a file in the image's volume, and removes it. */
  async function append(
    executor: Executor,
    task: Partial<Task>,
    mounts: readonly Mount[] = [],
    from = image,
  ) {
    const command = ["sh", "-c", "echo row >>/store/db/rows; wc -l </store/db/rows"];
    const controller = await openTask(executor, {
      container: { image: from, command, mounts },
      task: { service, ...task },
    });
    let volumes: readonly KeptVolume[] = [];
    const options = { ...step, onVolumes: (found: readonly KeptVolume[]) => (volumes = found) };
    await controller.prepare(options);
    await controller.start(options);
    await controller.wait(options);
    const [rows] = await logTexts(controller);
    await controller.remove({ keepsVolumes: true });
    return { rows: Number(rows?.match(/\d+$/)?.[0]), volumes };
  }

  test("each replica keeps the VOLUME of its image, also below a named volume", async () => {
    const executor = await openExecutor(host);
    const above = [
      { type: "volume", source: "shop_above", target: "/store", readOnly: false },
    ] as const;
    const first = await append(executor, { slot: 1, keptVolumes: [] }, above);
    expect(first).toEqual({
      rows: 1,
      volumes: [
        { name: expect.stringMatching(/^shop_db\.1\.store-db-/) as string, target: "/store/db" },
      ],
    });
    expect(await append(executor, { slot: 1, keptVolumes: [] }, above)).toEqual({
      ...first,
      rows: 2,
    });
    expect((await append(executor, { slot: 2, keptVolumes: [] }, above)).rows).toBe(1);
    await expect
      .poll(() => executor.describe!()?.volumes?.items.map(({ stack }) => stack))
      .toEqual(["shop", "shop", "shop"]);
  });

  test("a task takes over the anonymous volume of one that did not keep it", async () => {
    const executor = await openExecutor(host);
    const { volumes } = await append(executor, { slot: 3 });
    expect(volumes).toEqual([
      { name: expect.stringMatching(/^\w{64}$/) as string, target: "/store/db" },
    ]);
    expect(await append(executor, { slot: 3, keptVolumes: volumes })).toEqual({ rows: 2, volumes });
  });

  test(
    "the VOLUME is kept if the Engine has the image's layer in another compression",
    { tags: ["registry"] },
    async () => {
      await using registry = await startRegistry(host);
      const name = `${registry.address}/db:1`;
      // The store of containerd compresses the layer that it imports, and has that of the test
      // image as it is.
      const saved = await testFolder();
      await host.docker(["save", "--output", `${saved}/image.tar`, image]);
      const extract = (file: string) =>
        host.run(["tar", "-C", saved, "-xf", `${saved}/image.tar`, file]);
      await extract("manifest.json");
      const [
        {
          Layers: [layer],
        },
      ] = JSON.parse(await readFile(`${saved}/manifest.json`, "utf8")) as [{ Layers: [string] }];
      await extract(layer);
      await host.docker(["import", "--change=VOLUME /store/db", `${saved}/${layer}`, name]);
      await host.docker(["push", name]);
      await host.docker(["rmi", name]);
      const executor = await openExecutor(host);
      await append(executor, { slot: 4, keptVolumes: [] }, [], name);
      expect((await append(executor, { slot: 4, keptVolumes: [] }, [], name)).rows).toBe(2);
    },
  );

  test("an external volume is never created", async () => {
    const volume = { labels: { "waggle.external": "true" } };
    const mount = {
      type: "volume",
      source: "outer",
      target: "/outer",
      readOnly: false,
      volume,
    } as const;
    await expect(append(await openExecutor(host), {}, [mount])).rejects.toThrow(
      "does not have the external volume outer",
    );
    expect(await host.docker(["volume", "ls", "-q"])).not.toContain("outer");
  });

  test("volumes are reported, measured and deleted, but not below a container of somebody else", async () => {
    const executor = await openExecutor(host);
    const reported = () =>
      executor.describe!()?.volumes?.items.filter(({ name }) => name.startsWith("by-"));
    const fill = ["dd", "if=/dev/zero", "of=/v/file", "bs=1k", "count=512"];
    await host.docker([
      "run",
      "--name",
      "other",
      "--network",
      "none",
      "-v",
      "by-hand:/v",
      image,
      ...fill,
    ]);
    await host.docker(["volume", "create", "-o", "type=tmpfs", "-o", "device=tmpfs", "by-mount"]);
    await expect
      .poll(reported)
      .toMatchObject([{ name: "by-hand" }, { name: "by-mount", isMounted: true }]);
    const data = (await executor.data!(step))!;
    await expect
      .poll(async () => (await data.measure("by-hand"))?.bytes)
      .toBeGreaterThanOrEqual(512 * 1024);
    await expect(data.remove("by-hand")).rejects.toThrow("mounts it");
    await host.docker(["rm", "other"]);
    await data.remove("by-hand");
    expect(await data.measure("by-hand")).toBeUndefined();
    await expect.poll(reported).toHaveLength(1);

    const folder = await testFolder();
    await mkdir(`${folder}/lost+found`);
    expect(await data.measure(folder)).toMatchObject({ isEmpty: true });
    await writeFile(`${folder}/rows`, "1");
    expect(await data.measure(folder)).toMatchObject({ isEmpty: false });
    expect(await data.measure(`${folder}/none`)).toBeUndefined();
  });
});

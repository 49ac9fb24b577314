import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdir, readdir, readFile, rename } from "node:fs/promises";
import { join } from "node:path";
import { Readable } from "node:stream";
import { buffer } from "node:stream/consumers";
import { setTimeout as delay } from "node:timers/promises";
import { stagingVolumeName, storeVolumeName } from "@waggle/swarm-state/internal";
import { createHosts, type Host, type Hosts, loadTestImage } from "@waggle/test-hosts";
import { type Header, pack } from "tar-stream";
import { afterAll, beforeAll, describe, expect, onTestFinished, test, vi } from "vitest";
import { pauseContainers } from "../../src/docker/copies/pause.ts";
import { findFreezer, freezerState } from "../../src/docker/pauses/freezer.ts";
import { run as runIn } from "../support/access.ts";
import { ATTRIBUTES, FILL, run, SHOW } from "../support/file-kinds.ts";
import { collectAll, testFolder } from "../support/folder.ts";
import { pauseParts } from "../support/pauses.ts";
import { never } from "../support/processes.ts";
import { openExecutor, openTask, startTask } from "../support/real-engine.ts";
import { id } from "../support/tasks.ts";

vi.setConfig({ testTimeout: 60_000, hookTimeout: 60_000 });

function archiveOf(...entries: (Partial<Header> & { name: string })[]): AsyncIterable<Uint8Array> {
  const packer = pack();
  for (const entry of entries) packer.entry(entry, entry.type === undefined ? "new" : "");
  packer.finalize();
  return packer as AsyncIterable<Uint8Array>;
}

describe("the volumes of a real Engine", { tags: ["engines", "python3"] }, () => {
  let hosts: Hosts;
  let host: Host;
  beforeAll(async () => {
    hosts = await createHosts({ count: 1, engines: true });
    host = hosts.get("h1");
  });
  afterAll(() => hosts.close());

  const folderOf = async (name: string) =>
    (await host.docker(["volume", "inspect", "-f", "{{.Mountpoint}}", name])).trim();
  const namesIn = async (name: string) => readdir(await folderOf(name));

  /** A volume with the file `old`, and the access of a new process. */
  async function start(name: string) {
    await host.docker(["volume", "create", name]);
    const folder = await folderOf(name);
    run(folder, "touch", "old");
    const executor = await openExecutor(host);
    const access = (await executor.volumes!({ signal: never }))!;
    const files = access.files;
    const options = { moveId: id(name), attempt: 1, labels: {}, replaces: true };
    const digestOf = async (volume: string) => {
      let last = "";
      for await (last of files.digests(volume));
      return last;
    };
    return {
      executor,
      access,
      files,
      folder,
      options,
      digestOf,
      stage: stagingVolumeName(id(name)),
    };
  }

  test("a copy keeps every kind of file, its attributes, and the labels", async () => {
    const source = await start("source");
    const { access, files, folder, options, digestOf, stage } = await start("target");
    expect(await files.obstacle()).toBeUndefined();
    run(source.folder, "sh", "-ec", FILL, ATTRIBUTES, "100G");
    const labels = { stack: "shop" };
    expect(await files.stage("target", files.pack("source"), { ...options, labels })).toEqual([]);
    expect(await digestOf(stage)).toBe(await digestOf("source"));
    expect(await readdir(folder)).toEqual(["old"]);
    await files.swap(options.moveId, options);
    await access.discard(stage, options.moveId);
    expect(run(folder, "python3", "-c", SHOW)).toBe(run(source.folder, "python3", "-c", SHOW));
    expect((await access.inspect("target"))?.labels).toEqual(labels);
    expect(await host.docker(["volume", "ls", "-q"])).not.toContain("waggle-");
  });

  test("the digest changes with contents and attributes, but not with holes", async () => {
    const { folder, digestOf } = await start("digest");
    const after = (script: string) => {
      run(folder, "sh", "-ec", `${script}; touch -d @9 . *`);
      return digestOf("digest");
    };
    const write = (at: number) => `printf x | dd of=old bs=1 seek=${at} conv=notrunc status=none`;
    const first = await after(`truncate -s 1000001 old; ${write(70_000)}; ${write(1_000_000)}`);
    expect(await after("cp --sparse=never old twin; mv twin old")).toBe(first);
    const set = (value: string) =>
      `python3 -c 'import os; os.setxattr("old", "user.a", b"${value}")'`;
    const digests = [first];
    for (const script of [
      write(9),
      set("\\xfe"),
      set("\\xff"),
      "chown 1 old",
      "chmod 700 .",
      "cp -a old twin",
      "ln -f old twin",
    ]) {
      digests.push(await after(script));
    }
    expect(new Set(digests).size).toBe(digests.length);
  });

  test("an archive writes nothing outside of its volume, and a cut one changes nothing", async () => {
    const { files, folder, options } = await start("guard");
    const outside = await testFolder();
    run(outside, "sh", "-c", "echo kept >file");
    const before = run(outside, "python3", "-c", SHOW);
    const up = `${"../".repeat(20)}${outside}`;
    const throughLink = (linkname: string) =>
      archiveOf({ name: "link", type: "symlink", linkname }, { name: "link/file" });
    const cut = (await buffer(archiveOf({ name: "one" }, { name: "two" }))).subarray(0, 1024);
    for (const archive of [
      archiveOf({ name: `${up}/file` }),
      throughLink(outside),
      throughLink(up),
      archiveOf({ name: "hard", type: "link", linkname: `${outside}/file` }, { name: "hard" }),
    ]) {
      await expect(files.stage("guard", archive, options)).rejects.toThrow("tar: ");
    }
    await expect(files.stage("guard", Readable.from([cut]), options)).rejects.toThrow("end mark");
    await expect(files.swap(options.moveId, options)).rejects.toThrow("vanished");
    await files.stage("guard", archiveOf({ name: `${outside}/file` }), options);
    expect(run(outside, "python3", "-c", SHOW)).toBe(before);
    expect(await readFile(join(outside, "file"), "utf8")).toBe("kept\n");
    expect(await readdir(folder)).toEqual(["old"]);
  });

  test.each([
    [0, "old"],
    [1, "new"],
    [2, "new"],
    [3, "new"],
  ])("a crash after %i steps of a swap leaves the %s data", async (count, expected) => {
    const name = `crash${count}`;
    const { access, files, folder, options, stage } = await start(name);
    await files.stage(name, archiveOf({ name: "new" }), options);
    const mountpoint = await folderOf(stage);
    await rename(join(mountpoint, "complete"), join(mountpoint, "swapping"));
    const steps = [
      () => rename(folder, join(mountpoint, "swapping/old")),
      () => host.docker(["volume", "rm", name]),
      () => host.docker(["volume", "create", name]).then(() => mkdir(folder, { recursive: true })),
    ];
    for (const step of steps.slice(0, count)) await step();
    await access.inspect(name);
    expect(await namesIn(name)).toEqual([expected]);
    await files.swap(options.moveId, options);
    expect(await namesIn(name)).toEqual(["new"]);
  });

  test("a copy through the Engine is deleted only until a task has got it", async () => {
    const { executor, access, options } = await start("used");
    const write = (attempt: number) =>
      access.write("used", archiveOf({ name: `attempt${attempt}` }), { ...options, attempt });
    await write(1);
    await write(2);
    const mounts = [{ type: "volume", source: "used", target: "/data", readOnly: false }] as const;
    const container = { image: await loadTestImage(host), command: ["true"], mounts };
    const task = await openTask(executor, { container, task: { requiredVolumes: ["used"] } });
    await task.prepare({ signal: never });
    await task.remove();
    await expect(write(3)).rejects.toThrow("may have written");
    await expect(access.discard("used", options.moveId)).rejects.toThrow("may have written");
    expect(await namesIn("used")).toEqual(["attempt2"]);
  });

  test("a task is rejected if its pin has ended", async () => {
    const { executor, files } = await start("left");
    await files.leave("left", { sinceMs: 1, to: "h2" });
    const container = { image: await loadTestImage(host), command: ["true"] };
    const prepare = async (sinceMs: number) => {
      const task = { requiredVolumes: ["left"], pins: [{ name: "left", sinceMs }] };
      await (await openTask(executor, { container, task })).prepare({ signal: never });
    };
    await expect(prepare(1)).rejects.toThrow("swarm-node volume move left h2 --no-copy");
    await expect(prepare(10)).resolves.toBeUndefined();
  });

  test("a pause ends when asked, at its limit, and when the node is killed or hangs", async () => {
    const container = { image: await loadTestImage(host), command: ["sleep", "1000"] };
    const task = await startTask(await openExecutor(host), { container });
    const { containerId, pid } = task.status()!;
    const file = await findFreezer(await readFile(`/proc/${pid}/cgroup`, "utf8"), containerId);
    const state = () => freezerState(file!);
    const directory = await testFolder();
    const parts = pauseParts(host.engineSocket, directory);
    const pause = (maxMs = 600_000) => pauseContainers(parts, [containerId], maxMs);

    const asked = await pause();
    expect(await state()).toBe("frozen");
    expect(await asked.end()).toMatchObject({ hasHeld: true });
    expect([await state(), asked.signal.aborted]).toEqual(["thawed", false]);

    const program = join(import.meta.dirname, "../support/pausing-process.ts");
    for (const [signal, maxMs] of [
      ["SIGKILL", 600_000],
      ["SIGSTOP", 2_000],
    ] as const) {
      const args = [program, host.engineSocket, directory, containerId, `${maxMs}`];
      const node = spawn(process.execPath, ["--conditions=@waggle/source", ...args], {
        stdio: ["ignore", "pipe", "inherit"],
      });
      onTestFinished(() => void node.kill("SIGKILL"));
      await once(node.stdout, "data");
      node.kill(signal);
      await expect.poll(state, { timeout: 30_000 }).toBe("thawed");
    }

    const late = await pause(2_000);
    await once(late.signal, "abort");
    await expect.poll(state, { timeout: 30_000 }).toBe("thawed");
    expect(await late.end()).toMatchObject({ hasHeld: false });

    await host.docker(["pause", containerId]);
    expect(await (await pause()).end()).toMatchObject({ hasHeld: true });
    expect(await state()).toBe("frozen");
    await host.docker(["unpause", containerId]);
    await task.terminate();
    await expect(pause()).rejects.toMatchObject({ code: "unavailable" });
  });

  test("a copy of a running task's volume replaces a volume that is set aside", async () => {
    const { executor, access, files, options, stage } = await start("kept");
    const copies = access.copies;
    const mounts = [{ type: "volume", source: "kept", target: "/data", readOnly: false }] as const;
    const script = "while :; do i=$((i+1)); echo $i >>/data/first; echo $i >>/data/second; done";
    const container = { image: await loadTestImage(host), command: ["sh", "-c", script], mounts };
    const task = await startTask(executor, { container });
    await vi.waitFor(async () => expect(await namesIn("kept")).toContain("second"), 30_000);
    const storeId = id("store");
    const request = {
      storeId,
      names: ["kept"],
      maxPauseMs: 30_000,
      isTemporary: false,
      isThorough: true,
    };
    const ignore = () => undefined;
    // The age includes the time that the changes wait on their way.
    async function* delayed(): AsyncGenerator<Uint8Array> {
      yield* await delay(500, await collectAll(copies.changes({ ...request, base: "" })));
    }
    expect((await copies.receive(request, delayed(), ignore)).ageMs).toBeGreaterThan(499);
    const { pauseMs } = await copies.copyHere(request, ignore);
    expect(pauseMs).toBeGreaterThan(0);
    await copies.unpack(storeId, [{ ...options, name: "kept" }], ignore);
    const aside = { moveId: options.moveId, as: "kept-aside" };
    await expect(copies.setAside("kept", aside)).rejects.toThrow("Remove it first");
    await task.terminate();
    await copies.setAside("kept", aside);
    await files.swap(options.moveId, { replaces: false });
    await copies.setAside("kept", aside);
    await access.discard(stage, options.moveId);
    await copies.remove(storeId);
    const linesOf = async (name: string, file: string) =>
      (await readFile(join(await folderOf(name), file), "utf8")).split("\n").length;
    const first = await linesOf("kept", "first");
    expect([first - 1, first]).toContain(await linesOf("kept", "second"));
    expect(await linesOf("kept-aside", "first")).toBeGreaterThan(first);
    expect(await host.docker(["volume", "ls", "-q"])).not.toContain("waggle-copy-");
  });

  test("commands run in a task that is paused for one copy after the other", async () => {
    const { executor, access } = await start("busy");
    const mounts = [{ type: "volume", source: "busy", target: "/data", readOnly: false }] as const;
    const command = ["sh", "-c", "while :; do echo >>/data/log; usleep 1000; done"];
    const container = { image: await loadTestImage(host), command, mounts };
    const inTask = await (await startTask(executor, { container })).access!({ signal: never });
    const storeId = id("busy");
    onTestFinished(() => access.copies.remove(storeId));
    const request = {
      storeId,
      names: ["busy"],
      maxPauseMs: 30_000,
      isTemporary: false,
      isThorough: false,
    };
    let copiesLeft = 10;
    const copy = async () => {
      for (; copiesLeft > 0; copiesLeft--) await access.copies.copyHere(request, () => undefined);
    };
    const outputs = new Set<string>();
    const exec = async () => {
      while (copiesLeft > 0) outputs.add((await runIn(inTask, "echo ran")).stdout);
    };
    await Promise.all([copy(), exec(), exec(), exec()]);
    expect([...outputs]).toEqual(["ran\n"]);
  }, 180_000);

  test.each([0, 1, 2, 3])(
    "a standby from before 0.12.0 outlives a prune, also after a crash at step %i of its upgrade",
    async (count) => {
      const name = `guarded${count}`;
      const { access } = await start(name);
      const copies = access.copies;
      const storeId = id(name);
      const request = {
        storeId,
        names: [name],
        maxPauseMs: 1,
        isTemporary: false,
        isThorough: true,
      };
      await copies.copyHere(request, () => undefined);
      const copy = await copies.inspect(storeId);
      const [store, spare] = [storeVolumeName(storeId), `${storeVolumeName(storeId)}-spare`];
      const standby = ["--label", "waggle.volume-store=standby"];
      const guards = [`--label=waggle.volume-store.of=${name}`, "-otype=tmpfs", "-odevice=tmpfs"];
      const move = async (from: string, to: string) =>
        rename(join(await folderOf(from), "store-1"), join(await folderOf(to), "store-1"));
      await move(store, name);
      await host.docker(["volume", "rm", store]);
      await host.docker(["volume", "create", ...standby, store]);
      await move(name, store);

      const steps = [
        () => host.docker(["volume", "create", ...standby, ...guards, spare]),
        () => move(store, spare),
        () => host.docker(["volume", "rm", store]),
      ];
      for (const step of steps.slice(0, count)) await step();
      await copies.inspect(storeId);
      const prune = ["volume", "prune", "--force", "--filter=label=waggle.volume-store"];
      // Before Engine 23, this option did not exist, and named volumes were pruned without it.
      await host.docker([...prune, "--all"]).catch(() => host.docker(prune));
      expect(await copies.inspect(storeId)).toEqual(copy);
      const listed = ["volume", "ls", "-q", `--filter=label=waggle.volume-store.of=${name}`];
      expect(await host.docker(listed)).toBe(`${store}\n`);
      await copies.remove(storeId);
    },
  );

  test("a stage can be filled, compared and read through the Engine", async () => {
    const { access, files, options, stage } = await start("mixed");
    await files.stage("mixed", access.read("mixed"), options);
    const checksumsOf = (name: string) => Readable.from(access.checksums(name)).toArray();
    expect(await checksumsOf(stage)).toEqual(await checksumsOf("mixed"));
  });
});

import { execFileSync } from "node:child_process";
import { mkdir, readdir, readFile, rename } from "node:fs/promises";
import { join } from "node:path";
import { Readable } from "node:stream";
import { buffer } from "node:stream/consumers";
import { uploadName } from "@waggle/swarm-state/internal";
import { createHosts, type Host, type Hosts, loadTestImage } from "@waggle/test-hosts";
import { type Header, pack } from "tar-stream";
import { afterAll, beforeAll, describe, expect, test, vi } from "vitest";
import { testFolder } from "../support/folder.ts";
import { never } from "../support/processes.ts";
import { openExecutor, openTask } from "../support/real-engine.ts";
import { id } from "../support/tasks.ts";

vi.setConfig({ testTimeout: 60_000, hookTimeout: 60_000 });

const ATTRIBUTES = String.raw`
import os, struct
acl = struct.pack("<I", 2) + b"".join(struct.pack("<HHI", *e) for e in [(1, 7, 2**32 - 1), (2, 7, 33), (4, 0, 2**32 - 1), (16, 7, 2**32 - 1), (32, 0, 2**32 - 1)])
for folder in (".", "uploads"):
  for kind in ("access", "default"): os.setxattr(folder, "system.posix_acl_" + kind, acl)
os.setxattr("orders", "user.a=b", b"\xff\0\n")
os.setxattr("program", "security.capability", struct.pack("<5I", 0x2000001, 1024, 0, 0, 0))
for name in (b"\xff\xfe", b"\xff" * 200, "ü".encode() * 99, b"new\nline", b"-rf", b"back\\n"): open(name, "w").close()
os.symlink(b"../\xff", b"odd")`;
const FILL = `mkdir uploads; echo 1 >uploads/plain; echo 42 >orders; ln orders hard; ln -s ../../files storage; ln -s /etc etc
  mkfifo pipe; mknod null c 1 3; touch program; truncate -s 100G sparse; echo x | dd of=sparse bs=1M seek=9000 conv=notrunc status=none
  chown -hR 3000000:1000 .; chmod 4755 program; python3 -c "$0"`;
const SHOW = String.raw`
import os
for name in sorted([b"."] + [os.path.join(folder, name) for folder, a, b in os.walk(b".") for name in a + b]):
  s = os.lstat(name)
  values = [(key, os.getxattr(name, key, follow_symlinks=False)) for key in sorted(os.listxattr(name, follow_symlinks=False))]
  print(name, s.st_mode, s.st_uid, s.st_gid, s.st_nlink, s.st_rdev, s.st_mtime_ns, s.st_blocks < 999, os.path.islink(name) and os.readlink(name), values)`;

const run = (cwd: string, ...[program = "", ...rest]: string[]): string =>
  execFileSync(program, rest, { cwd, encoding: "utf8" });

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
    const files = access.files!;
    const options = { moveId: id(name), attempt: 1, labels: {}, replaces: true };
    const digestOf = async (volume: string) => {
      let last = "";
      for await (last of files.digests(volume));
      return last;
    };
    return { executor, access, files, folder, options, digestOf, stage: uploadName(id(name)) };
  }

  test("a copy keeps every kind of file, its attributes, and the labels", async () => {
    const source = await start("source");
    const { access, files, folder, options, digestOf, stage } = await start("target");
    expect(await files.obstacle()).toBeUndefined();
    run(source.folder, "sh", "-ec", FILL, ATTRIBUTES);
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
    ])
      digests.push(await after(script));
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
    ])
      await expect(files.stage("guard", archive, options)).rejects.toThrow("tar: ");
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

  test("a move that is repeated after its end does not replace its volume", async () => {
    const { access, files, options, stage } = await start("again");
    await files.stage("again", archiveOf({ name: "first" }), options);
    await files.swap(options.moveId, options);
    await access.discard(stage, options.moveId);
    await files.stage("again", archiveOf({ name: "second" }), { ...options, attempt: 2 });
    await expect(files.swap(options.moveId, options)).rejects.toThrow("may have written");
    await access.discard("again", options.moveId);
    expect(await namesIn("again")).toEqual(["first"]);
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

  test("a stage can be filled, compared and read through the Engine, as earlier releases do", async () => {
    const { access, files, options, stage } = await start("mixed");
    await files.stage("mixed", access.read("mixed"), options);
    const checksumsOf = (name: string) => Readable.from(access.checksums(name)).toArray();
    expect(await checksumsOf(stage)).toEqual(await checksumsOf("mixed"));
  });
});

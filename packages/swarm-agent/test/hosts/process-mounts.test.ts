import { existsSync } from "node:fs";
import { mkdir, readFile, readdir, rename, symlink, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { describe, expect, onTestFinished, test } from "vitest";
import type { Mount } from "@waggle/swarm-state";
import { createProcessTable } from "../../src/process/identity.ts";
import { keepResolverFilesMounted } from "../../src/process/mounts/remount-resolver-files.ts";
import { createTaskFiles } from "../../src/process/task-files.ts";
import { AS_DOCKER_CP, archiveOf, contentsOfArchive, run } from "../support/access.ts";
import { fileReference, withFiles } from "../support/files.ts";
import { testFolder } from "../support/folder.ts";
import {
  logTexts,
  never,
  runScript,
  startTask,
  testExecutor,
  untilLine,
} from "../support/processes.ts";
import { testTask } from "../support/tasks.ts";

const files = withFiles({
  key: "hunter2\n",
  conf: '{{.Service.Name}} {{env "A"}} {{secret "key"}}',
  tool: "#!/bin/sh\npwd\n",
});

function bind(source: string, target: string, more: Partial<Mount> = {}): Mount {
  return { type: "bind", source, target, readOnly: false, ...more };
}

describe("a process with a mount namespace", { tags: ["hosts", "mount"] }, () => {
  test("has its secrets and configs at their targets, in memory, with owner and mode", async () => {
    const output = await runScript(
      `cat /run/secrets/key "$WAGGLE_SECRETS_DIR/key" /waggle-test.conf /etc/waggle-test/a.conf
       stat -c '%u:%g %a' /run/secrets/key; stat -f -c %T /run/secrets/key; id -u
       cat /run/secrets/other`,
      {
        user: "1234:2345",
        dir: "/",
        env: ["A=b"],
        secrets: [
          fileReference("key", { uid: "1234", gid: "7", mode: 0o400 }),
          fileReference("key", { name: "other", mode: 0o400 }),
        ],
        configs: [
          fileReference("conf", { name: "waggle-test.conf" }),
          fileReference("conf", { name: "/etc/waggle-test/a.conf" }),
        ],
      },
      files,
    );
    expect(output).toEqual([
      ...["hunter2", "hunter2", "web b hunter2", "web b hunter2", "1234:7 400", "tmpfs", "1234"],
      "cat: /run/secrets/other: Permission denied",
    ]);
    const targets = ["/run/secrets/key", "/waggle-test.conf", "/etc/waggle-test"];
    expect(targets.filter((path) => existsSync(path))).toEqual([]);
  });

  test("leaves no file or mount on the node, and the next agent checks its health", async () => {
    const executor = await testExecutor();
    const durations = { intervalMs: 20, timeoutMs: 20_000, startPeriodMs: 0, startIntervalMs: 0 };
    const container = {
      command: ["sleep", "1000"],
      secrets: [fileReference("key")],
      healthCheck: { ...durations, test: ["CMD", "cat", "/run/secrets/key"], retries: 1 },
    };
    await (await startTask(executor, container, files)).release();
    expect(await readFile("/proc/self/mountinfo", "utf8")).not.toContain(executor.directory);
    const [taskId = ""] = await readdir(executor.directory);
    const left = await readdir(join(executor.directory, taskId, "mounts"), { recursive: true });
    expect(left.sort()).toEqual(["memory", "root"]);
    // This agent has not got the secret from the managers.
    const next = await executor.controller(testTask({}, container));
    await next.start({ signal: never });
    await next.remove();
  });

  test("sees and changes the node's files beside a new target, but cannot add any", async () => {
    const folder = await testFolder();
    await mkdir(join(folder, "real/a b"), { recursive: true });
    await writeFile(join(folder, "real/old"), "old\n");
    await symlink("old", join(folder, "real/link"));
    await symlink(join(folder, "real"), join(folder, "app"));
    const output = await runScript(
      'cat link new; echo changed >old; echo made >"a b/file"; touch lost; echo x >>new',
      { dir: join(folder, "app"), configs: [fileReference("key", { name: `${folder}/app/new` })] },
      files,
    );
    const readOnly = expect.stringContaining("Read-only file system") as string;
    expect(output).toEqual(["old", "hunter2", readOnly, readOnly]);
    expect((await readdir(join(folder, "real"))).sort()).toEqual(["a b", "link", "old"]);
    expect(await readFile(join(folder, "real/old"), "utf8")).toBe("changed\n");
    expect(await readFile(join(folder, "real/a b/file"), "utf8")).toBe("made\n");
  });

  test("has bind and tmpfs mounts, also one in another", async () => {
    const source = await testFolder();
    const output = await runScript(
      "pwd; echo kept >file; cat /waggle-ro/file /tmp/deep/key; touch /waggle-ro/no; df -k --output=size /tmp | tail -1",
      {
        dir: "/waggle-rw/web",
        // The test's own PATH may be in /tmp.
        env: ["PATH=/usr/bin:/bin"],
        configs: [fileReference("key", { name: "/tmp/deep/key" })],
        mounts: [
          bind(source, "/waggle-rw/{{.Service.Name}}"),
          bind(source, "/waggle-ro", { readOnly: true }),
          // It hides the task's folder.
          bind("", "/tmp", { type: "tmpfs", tmpfs: { sizeBytes: 1024 * 1024 } }),
        ],
      },
      files,
    );
    expect(output.map((line) => line.trim())).toEqual([
      ...[
        "/waggle-rw/web",
        "kept",
        "hunter2",
        expect.stringContaining("Read-only") as string,
        "1024",
      ],
    ]);
    expect(await readdir(source)).toEqual(["file"]);
  });

  test("shares its mounts and its user's rights with exec and cp", async () => {
    const container = {
      ...{ command: ["sleep", "1000"], user: "1234:2345", dir: "/waggle-data" },
      mounts: [bind("", "/waggle-data", { type: "tmpfs" })],
      secrets: [fileReference("key"), fileReference("key", { name: "of-root", mode: 0o400 })],
    };
    const controller = await startTask(await testExecutor(), container, files);
    const access = await controller.access!({ signal: never });
    const write = (path: string): Promise<void> =>
      access.writeArchive(path, archiveOf([{ name: "new", text: "copied\n" }]), AS_DOCKER_CP);
    const read = (path: string): Promise<object> => contentsOfArchive(access.readArchive(path));
    await write("/waggle-data");
    const { stdout } = await run(
      access,
      "id -u; stat -c %u:%g new; cat new /run/secrets/key >/dev/stdout",
    );
    expect((await run(access, "echo mine >/dev/stdout", { tty: true })).stdout).toBe("mine\r\n");
    expect(stdout).toBe("1234\n1234:2345\ncopied\nhunter2\n");
    const asRoot = await run(access, "cat /run/secrets/of-root", { user: "root", tty: true });
    expect(asRoot.stdout).toBe("hunter2\r\n");
    expect(await read("/run/secrets/key")).toEqual({ key: "hunter2\n" });
    await expect(read("/run/secrets")).rejects.toThrow(/of-root.*Permission denied/);
    await expect(write(await testFolder())).rejects.toThrow("its user may not see it");
  });

  test("can run a config as its command", async () => {
    const configs = [fileReference("tool", { name: "/waggle-app/run", mode: 0o555 })];
    const container = { command: ["./run"], dir: "/waggle-app", configs };
    const controller = await startTask(await testExecutor(), container, files);
    expect(await controller.wait({ signal: never })).toEqual({ exitCode: 0 });
    expect(await logTexts(controller)).toEqual(["stdout /waggle-app"]);
  });

  test("has its own hosts and DNS settings", async () => {
    const output = await runScript(
      "head -1 /etc/hosts; grep -E '^(name|search)' /etc/resolv.conf",
      {
        hosts: ["192.0.2.7 db db.local"],
        dns: { servers: ["127.0.0.53"], search: ["a.test", "b.test"] },
      },
    );
    expect(output).toEqual([
      "192.0.2.7 db db.local",
      "nameserver 127.0.0.53",
      "search a.test b.test",
    ]);
  });

  test("gets its resolv.conf back when the node replaces its own", async () => {
    const [etc, executor] = [await testFolder(), await testExecutor()];
    const [target, next] = [join(etc, "resolv.conf"), join(etc, "next")];
    for (const file of [target, next]) await writeFile(file, "of the node\n");
    const command = ["sh", "-c", `while sleep 0.05; do cat ${target}; done`];
    const controller = await startTask(executor, { command, mounts: [bind("/dev/null", target)] });
    const table = createProcessTable();
    const own = createTaskFiles(join(executor.directory, testTask().id), table);
    await writeFile(own.resolver, "of the task\n");
    await rename(next, target);
    await untilLine(controller, "of the node");
    onTestFinished(keepResolverFilesMounted(own, etc));
    await untilLine(controller, "of the task");
    expect(await readFile(target, "utf8")).toBe("of the node\n");
  });

  test.each([
    [bind("/no/such/folder", "/data"), "bind source path does not exist: /no/such/folder"],
    [bind("/etc", "/etc/passwd"), "could not mount /etc/passwd: it is a file on this node"],
    [bind("/etc", "/etc/passwd/x"), "could not mount /etc/passwd/x: a part of the path is a file"],
    [bind("/etc", "/"), "could not mount /: it is the root folder"],
  ])("does not start with the mount %o", async (mount, message) => {
    await expect(runScript("true", { mounts: [mount] })).rejects.toMatchObject({
      code: "start-failed",
      message: `starting container failed: ${message}`,
    });
  });

  test("gets groups, capabilities, ulimits and an OOM score", async () => {
    const output = await runScript(
      "id -G; grep -E '^(CapBnd|NoNewPrivs)' /proc/self/status; ulimit -Sn; ulimit -Hn; cat /proc/self/oom_score_adj",
      {
        ...{ user: "1234:2345", dir: "/", hosts: ["192.0.2.7 db"], groups: ["root", "77"] },
        ...{ capabilityDrop: ["ALL"], capabilityAdd: ["CAP_CHOWN", "KILL"] },
        privileges: { noNewPrivileges: true },
        ulimits: [{ name: "nofile", soft: 100, hard: 200 }],
        oomScoreAdjust: 700,
      },
    );
    expect(output).toEqual([
      ...["2345 0 77", "CapBnd:\t0000000000000021", "NoNewPrivs:\t1", "100", "200", "700"],
    ]);
  });
});

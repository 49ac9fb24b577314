import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync } from "node:fs";
import { mkdir, readFile } from "node:fs/promises";
import { join } from "node:path";
import { waitUntil } from "@waggle/local-swarm/testing";
import { afterAll, beforeAll, describe, expect, inject, test } from "vitest";
import { createPlainProject, installApp, type PlainProject } from "./plain-project.ts";

const BOOT = join(import.meta.dirname, "boot-systemd.sh");
const NAMESPACES = ["--mount", "--pid", "--net", "--uts", "--ipc", "--cgroup"];

/**
 * systemd runs in its own control group, because it treats the group in which it starts as that of
 * the whole machine.
 */
const GROUP = join(
  existsSync("/sys/fs/cgroup/unified") ? "/sys/fs/cgroup/unified" : "/sys/fs/cgroup",
  `waggle-test-${process.pid}`,
);

describe("the node under systemd", { tags: ["hosts", "systemd"] }, () => {
  let project: PlainProject;
  let machine: ChildProcess;
  let systemd: string;

  beforeAll(async () => {
    project = await createPlainProject();
    await installApp(project, inject("packedApp"));
    const { directory } = project;
    const folder = join(directory, "machine");
    await mkdir(folder);
    await mkdir(GROUP);
    const enter = ["-c", 'echo $$ >"$0/cgroup.procs" && exec unshare "$@"', GROUP];
    // The PATH of tests leads to the second folder.
    const shared = [directory, process.env["TEST_LINKS"]!];
    const options = [...NAMESPACES, "--fork", "--kill-child", BOOT, folder, ...shared];
    machine = spawn("/bin/sh", [...enter, ...options], { stdio: "ignore" });
    systemd = await waitUntil("systemd", async () => {
      const children = `/proc/${machine.pid}/task/${machine.pid}/children`;
      const pid = (await readFile(children, "utf8")).trim();
      return (await readFile(`/proc/${pid}/comm`, "utf8")) === "systemd\n" ? pid : undefined;
    });
    await waitUntil("its first services", () => on("systemctl", "is-active", "multi-user.target"));
  });
  afterAll(async () => {
    const ended = once(machine, "exit");
    machine.kill("SIGKILL");
    await ended;
    // The groups are busy until the kernel has removed all processes.
    await waitUntil("the end of all processes", () =>
      project.run("find", GROUP, "-depth", "-type", "d", "-exec", "rmdir", "{}", "+"),
    );
    await project.remove();
  });

  /** Runs a program on the machine of that systemd. */
  const on = (file: string, ...args: readonly string[]): Promise<string> =>
    project.run("nsenter", `--target=${systemd}`, "--all", "--root", "--wd", file, ...args);
  const swarmNode = (...args: readonly string[]): Promise<string> => on("swarm-node", ...args);

  test("starts, keeps its tasks during a restart, and is removed", async () => {
    const data = `--data-dir=${join(project.directory, "node data")}`;
    const install = (...flags: string[]) => swarmNode("systemd", "install", data, ...flags);
    const offer = /The node is running\..*again with --take-docker-socket/s;
    expect(await install()).toMatch(offer);
    expect(await install("--take-docker-socket")).not.toMatch(offer);
    expect(await install("--take-docker-socket")).toContain("with these options");
    await swarmNode("init", data);
    await swarmNode("service", "create", data, "--name=web", "process", "sleep", "600");
    const task = async (): Promise<string | undefined> =>
      / *(\w+) +web\.1 .* running +running/.exec(
        await swarmNode("service", "ps", "web", data),
      )?.[1];
    const before = await task();
    expect(before).toBeDefined();

    const show = (unit: string) =>
      on("systemctl", "show", "-pActiveState,Delegate,OOMPolicy", unit);
    for (const unit of ["swarm-node", "waggle-tasks"]) {
      expect((await show(unit)).trim().split("\n").sort()).toEqual([
        "ActiveState=active",
        "Delegate=yes",
        "OOMPolicy=continue",
      ]);
    }

    await on("systemctl", "stop", "swarm-node");
    expect(await on("systemctl", "show", "--property=Result,ExecMainStatus", "swarm-node")).toBe(
      "Result=success\nExecMainStatus=0\n",
    );
    expect(await on("pgrep", "--exact", "--full", "[^ ]*sleep 600")).toMatch(/^\d+\n$/);
    await on("systemctl", "start", "swarm-node");
    expect(await task()).toBe(before);
    expect(await swarmNode("service", "ls", "--socket=/var/run/docker.sock")).toContain("web");

    await swarmNode("leave", "--force", data);
    expect(await swarmNode("systemd", "uninstall")).toContain("Stopped the node");
    expect(await swarmNode("systemd", "uninstall")).toContain("There is no");
    expect(await show("waggle-tasks")).toContain("ActiveState=inactive");
    expect(await on("find", "/run/waggle", "/run", "-maxdepth", "1", "-name", "*.sock")).toBe("");
  });
});

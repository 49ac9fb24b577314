// The commands that users of Compose type, with processes on a real node in this process.
import {
  chmod,
  mkdir,
  mkdtemp,
  readdir,
  readFile,
  readlink,
  rm,
  symlink,
  writeFile,
} from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { beforeAll, describe, expect, onTestFinished, test, vi } from "vitest";
import { createProgram } from "../../../src/cli/program.ts";
import { TIMEOUT_MS, useLocalNode } from "../local-node.ts";

const service = (name: string, more = ""): string => `
  ${name}:
    image: process
    command: sh -c 'echo ${name} is up; exec sleep 600'
    restart: always
    deploy: { update_config: { monitor: 1ms } }
    ${more}`;
const COMPOSE = `services:${service("app", "depends_on: [db]")}${service("db")}
  report: { image: process, command: "true", x-schedule: "@yearly" }`;

describe("in a project's folder", { timeout: TIMEOUT_MS }, () => {
  const { cli, pathOf } = useLocalNode();
  const poll = <T>(read: () => T) => expect.poll(read, { timeout: TIMEOUT_MS });

  beforeAll(async () => {
    await mkdir(pathOf("blog"));
    await writeFile(pathOf("blog/compose.yaml"), COMPOSE);
    const cwd = vi.spyOn(process, "cwd").mockReturnValue(pathOf("blog"));
    await cli("deploy --yes");
    return () => cwd.mockRestore();
  }, TIMEOUT_MS);

  test("ps and logs show the project, or the named services", async () => {
    expect(await cli("ps")).toMatch(/^NAME .*\nblog_app\.1 .* running for .*\nblog_db\.1 .*\n$/);
    expect(await cli("ps --services db")).toBe("blog_db\n");
    await poll(() => cli("logs --tail 1 db")).toBe("db.1 | db is up\n");
    expect(await cli("logs --index 1 --no-log-prefix app")).toBe("app is up\n");
    expect(await cli("logs --until 1h")).toBe("");
  });

  test("exec finds the task of a service", async () => {
    await cli("exec -d --index 1 app true");
    await expect(cli("exec -d --index 2 app true")).rejects.toThrow("with the number 2");
  });

  test("cp copies files and folders in both directions", async () => {
    // The process of a root node has its own user, who cannot enter the node's folder.
    const shared = await mkdtemp(join(tmpdir(), "waggle-cp-"));
    onTestFinished(() => rm(shared, { recursive: true }));
    await chmod(shared, 0o777);
    const [inTask, back] = [join(shared, "in-task"), pathOf("back")];
    await mkdir(pathOf("site/css"), { recursive: true });
    await writeFile(pathOf("site/css/a"), "red");
    await symlink("css/a", pathOf("site/link"));
    await mkdir(back);
    await cli(`cp ${pathOf("site")} app:${inTask}`);
    await cli(`cp ${pathOf("site/css/a")} app:${inTask}`);
    await cli(`cp app:${inTask}/. ${back}`);
    await cli(`cp app:${inTask}/a ${back}/b`);
    await cli(`cp app:${inTask} ${back}`);
    expect(await readdir(back)).toEqual(["a", "b", "css", "in-task", "link"]);
    expect(await readFile(`${back}/b`, "utf8")).toBe("red");
    expect(await readlink(`${back}/in-task/link`)).toBe("css/a");
    await expect(cli(`cp app:${inTask}/css ${back}/b`)).rejects.toThrow("a folder cannot replace");
    await expect(cli(`cp app:${inTask}/none ${back}`)).rejects.toThrow("none");
    await expect(cli("cp app:/a db:/a")).rejects.toThrow("one side must be SERVICE:PATH");
    expect(await readdir(back)).toHaveLength(5);
  });

  test("restart follows depends_on, and the next deployment finds no change", async () => {
    const before = await cli("ps -q");
    expect(await cli("restart")).toBe("blog_db: restarted\nblog_app: restarted\n");
    for (const id of (await cli("ps -q")).trim().split("\n")) expect(before).not.toContain(id);
    expect(await cli("deploy --dry-run")).toContain("No changes");
    await expect(cli("restart app report")).rejects.toThrow("swarm-node job run blog_report");
  });

  test("logs --follow shows a service that a deployment adds, and ends with the stack", async () => {
    let printed = "";
    const following = createProgram({
      out: (text) => (printed += text),
      err: () => undefined,
      env: { WAGGLE_DATA_DIR: pathOf("") },
      signal: new AbortController().signal,
    }).parseAsync(["logs", "-f"], { from: "user" });
    await poll(() => printed).toContain("db is up");
    await writeFile(pathOf("blog/compose.yaml"), COMPOSE + service("mail"));
    await cli("deploy --yes");
    await poll(() => printed).toContain("mail is up");
    await cli("stack rm -p blog");
    await following;
    expect(printed.match(/mail is up/g)).toHaveLength(1);
  });

  test("stack rm removes the folder's own stack only by its name", async () => {
    await writeFile(pathOf("blog/.env.test"), "A=1");
    await expect(cli("stack rm")).rejects.toThrow("swarm-node stack rm blog");
    await expect(cli("stack rm --env-file .env.test")).rejects.toThrow("swarm-node stack rm blog");
  });
});

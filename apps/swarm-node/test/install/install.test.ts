import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { waitUntil } from "@waggle/local-swarm/testing";
import {
  afterEach,
  beforeAll,
  beforeEach,
  describe,
  expect,
  inject,
  onTestFinished,
  test,
} from "vitest";
import { copyRepository } from "../../../../scripts/copy-repository.ts";
import { createPlainProject, installApp, type PlainProject } from "./plain-project.ts";

const packed = inject("packedApp");
let repository: string;
let project: PlainProject;

beforeAll(async () => {
  const copy = await createPlainProject();
  repository = join(copy.directory, "repository");
  copyRepository(repository);
  return () => copy.remove();
});
beforeEach(async () => {
  project = await createPlainProject();
});
afterEach(() => project.remove());

/** The first steps of a new user: a swarm with one node, a service, its log, and stopping. */
async function expectToRunAService(file: string, ...before: readonly string[]): Promise<void> {
  const cli = (...args: string[]): Promise<string> => project.run(file, ...before, ...args);
  const options = ["--listen-addr=127.0.0.1:0", "--engine=none", "--stop-tasks"];
  const node = project.start(file, ...before, "run", ...options);
  onTestFinished(() => void node.process.kill("SIGTERM"));
  await waitUntil("a ready node", () => node.output().includes("ready") || undefined);
  expect(await cli("init")).toContain("is now a manager");
  await cli("service", "create", "--name=greeter", "process", "sh", "-c", "echo hello; sleep 600");
  await waitUntil(
    "the service's log",
    async () => (await cli("service", "logs", "greeter")).includes("hello") || undefined,
  );
  const { origin } = new URL(await cli("dashboard"));
  for (const file of ["", "main.js", "main.css"]) {
    expect((await fetch(`${origin}/${file}`, { headers: { connection: "close" } })).status).toBe(
      200,
    );
  }
  // Sends the signal only to the started process, as a supervisor does.
  node.process.kill("SIGTERM");
  await node.result;
  expect(existsSync(join(project.directory, "data", "docker.sock"))).toBe(false);
}

describe("swarm-node in a project without a checkout", () => {
  test("npm install --global of the packed app", async () => {
    await installApp(project, packed);
    await expectToRunAService("swarm-node");

    // The newest Node loads its client for `fetch` on demand, which would slow down each command.
    const probe =
      'data:text/javascript,process.on("exit",()=>console.log(process.moduleLoadList+""))';
    const program = join(project.directory, "global/bin/swarm-node");
    const loaded = await project.run(process.execPath, "--import", probe, program, "--version");
    expect(loaded).toContain("NativeModule http,");
    expect(loaded).not.toContain("undici");

    // With this variable, the YAML library's build for Node prints all that it reads.
    writeFileSync(join(project.directory, "compose.yaml"), "services: { web: { image: web } }");
    const config = ["swarm-node", "stack", "config", "--format=json"];
    expect(await project.run("env", "LOG_TOKENS=1", ...config)).toMatch(/^{/);
  });

  test("npx", async () => {
    await expectToRunAService("npx", "--yes", `--package=${packed}`, "swarm-node");
  });

  test.each([
    { npm: "10.9.9", flags: [] },
    { npm: "11.21.3", flags: [] },
    { npm: "12.2.3", flags: ["--allow-git=all"] },
  ])("npm $npm install of the repository's URL", async ({ npm, flags }) => {
    // npm 12 does not run on the oldest Node that the app supports.
    if (npm.startsWith("12.")) {
      await project.remove();
      project = await createPlainProject(dirname(process.execPath));
    }
    await project.run(
      "npx",
      "--yes",
      `npm@${npm}`,
      "install",
      ...flags,
      `git+file://${repository}`,
    );
    await expectToRunAService("swarm-node");
  });

  test("npm 12 installs with the command of the README", async () => {
    await project.remove();
    project = await createPlainProject(dirname(process.execPath));
    const readme = readFileSync(join(repository, "README.md"), "utf8");
    const lines = /^npm install --global [^`]+/m.exec(readme)![0];
    await project.run("git", "clone", "--quiet", repository, "clone");
    // Nobody can write to this global folder, not even root. npx passes on the user's settings.
    const user = `export HOME=${project.directory} npm_config_prefix=/dev/null/system`;
    const call = `set -e; ${user}; cd clone; ${lines}command -v swarm-node; swarm-node --version`;
    const printed = await project.run("npx", "--yes", "--package=npm@12.2.3", `--call=${call}`);
    expect(printed).toMatch(/\/\.local\/bin\/swarm-node\n\d+\.\d+\.\d+\n$/);
  });

  test("npm install --global of the repository's URL explains the alternative", async () => {
    const prefix = `--prefix=${project.directory}/global`;
    const { code, stderr } = await project.start(
      "npm",
      "install",
      "--global",
      prefix,
      `git+file://${repository}`,
    ).result;
    expect(code).not.toBe(0);
    expect(stderr).toContain(
      "npm install --global --prefix ~/.local $(npm pack --silent ./apps/swarm-node)",
    );
  });
});

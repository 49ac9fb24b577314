import { existsSync } from "node:fs";
import { mkdir, mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { loadProject } from "@waggle/compose";
import { expect, onTestFinished, test, vi } from "vitest";
import { publicProjects } from "../compare/compose/public-projects.ts";
import { STAND_IN } from "../compare/compose/sides.ts";

async function rewrite(text: string) {
  const root = await mkdtemp(join(tmpdir(), "waggle-public-test-"));
  const log = vi.spyOn(console, "log").mockImplementation(() => undefined);
  onTestFinished(async () => {
    log.mockRestore();
    await rm(root, { recursive: true });
  });
  await mkdir(join(root, "public/shop"), { recursive: true });
  await writeFile(join(root, "public/shop/compose.yaml"), text);
  await writeFile(join(root, "public/shop/prepare.sh"), "foreign");
  const choice = { every: 1, from: 1 };
  const projects = await publicProjects(join(root, "public"), join(root, "scratch"), choice);
  return { root, projects, printed: log.mock.calls.join("\n") };
}

test("the copy of a public project has no foreign image, program, privilege or path", async () => {
  const { root, projects } = await rewrite(`services:
  web:
    image: "shop:\${TAG:?}"
    build: .
    entrypoint: program
    healthcheck: { test: program }
    x-probe: program
    privileged: true
    cap_add: [ALL]
    devices: [/dev/fuse]
    env_file: missing.env
    environment: { A: $$B, PATH: /a }
    secrets: [token]
    volumes: ["/srv/a.sock:/a", "\${DATA}:/b", "../../../far.conf:/c", "../files/d.conf:/d", "disk:/e"]
volumes: { disk: { driver_opts: { type: none, o: bind, device: /srv } } }
secrets: { token: { file: token } }`);
  const { folder } = projects[0]!;
  const { model } = await loadProject({ directory: folder, env: { HOST_FOLDER: "/host" } });
  const { volumes, ...service } = model.services["web"]!;
  expect(JSON.stringify(service)).not.toMatch(/program|privileged|cap_add|devices|build|PATH/);
  expect(service).toMatchObject({ image: STAND_IN, environment: { A: "$B" } });
  expect(volumes?.map(({ source }) => source)).toEqual([
    "/host/srv/a.sock",
    "/host/data",
    `/host${root}/scratch/far.conf`,
    `${folder}/original/files/d.conf`,
    "disk",
  ]);
  expect(model.volumes?.["disk"]).not.toHaveProperty("driver_opts");
  expect(existsSync(`${root}/scratch/far.conf`)).toBe(false);
  expect(existsSync(model.secrets!["token"]!.file!)).toBe(true);
  expect(await readFile(join(folder, "prepare.sh"), "utf8")).not.toContain("foreign");
});

test("a project that Waggle refuses is printed with the reason, and does not run", async () => {
  const { projects, printed } = await rewrite("services: { web: { image: a, runtime: other } }");
  expect(projects).toEqual([]);
  expect(printed).toContain("is refused: shop/compose.yaml:1: services.web.runtime: not supported");
});

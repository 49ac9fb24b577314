import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { missingForHosts } from "@waggle/test-hosts";
import { type Input, inputs } from "./files-inputs.ts";
import { FileSite } from "./files-site.ts";
import type { Meter, Subject } from "./subject.ts";

const IMAGE = "waggle-test:1";

/** A deployment trusts the times of files when they are this old. */
const SETTLE_MS = 2_100;

/** As the templates of frameworks have it. It excludes next to nothing of the inputs. */
const DOCKERIGNORE = [
  ...["**/.git", "**/.DS_Store", "**/*.log", "**/coverage", "**/.cache", "**/.env*", "**/*.swp"],
  ...["**/.idea", "**/.vscode", "**/__pycache__", "/tmp/*", "!/tmp/.keep", "*.md", "!README.md"],
].join("\n");

type Run = (input: Input, size: number, meter: Meter) => Promise<void>;

const bundle: Run = async (input, size, meter) => {
  await using site = await FileSite.start(meter, { image: IMAGE, volumes: ["./app:/app:ro"] });
  input.write(site.files, size);
  await measureDeployments(site);
};

/** The image gets only one file, so that the figures are those of the context. */
const context: Run = async (input, size, meter) => {
  await using site = await FileSite.start(meter, { build: "./app" });
  input.write(site.files, size);
  writeFileSync(join(site.files, "Dockerfile"), `FROM ${IMAGE}\nCOPY index.html /www/\n`);
  writeFileSync(join(site.files, ".dockerignore"), DOCKERIGNORE);
  await measureDeployments(site);
};

async function measureDeployments(site: FileSite): Promise<void> {
  const edit = (text: string): void => writeFileSync(join(site.files, "index.html"), text);
  edit("first");
  await sleep(SETTLE_MS);
  await site.measure("first deploy", "deploy", "--yes");
  await site.measure("nothing changed", "deploy", "--yes");
  edit("second");
  await site.measure("one file changed", "deploy", "--yes");
}

const volume: Run = async (input, size, meter) => {
  const service = { image: IMAGE, volumes: ["data:/data"] };
  await using site = await FileSite.start(meter, service, { volumes: { data: {} } });
  await site.run("deploy", "--yes");
  input.write(site.files, size);
  mkdirSync(join(site.project, "back"));
  await site.measure("cp to a task", "cp", "./app/.", "app:/data");
  await site.measure("cp from a task", "cp", "app:/data", "./back");
  await site.measure("volume export", "volume", "export", "shop_data", "--output=data.tar");
  await site.measure("volume import", "volume", "import", "shop_data", "data.tar", "--replace");
};

/** Each way in which files travel in bulk, with each input. */
export const fileSubjects: readonly Subject[] = Object.entries({ bundle, context, volume }).flatMap(
  ([way, run]) =>
    inputs.map((input) => ({
      ...{ name: `${way}-${input.name}`, unit: input.unit, size: input.size },
      missing: () => missingForHosts({ engines: true }),
      run: (size, meter) => run(input, size, meter),
    })),
);

// A repository that is set up as docs/recipes/GITHUB.md says, with the laptop as its runner.
import { cp, mkdir, mkdtemp, readFile, writeFile } from "node:fs/promises";
import { join, resolve } from "node:path";
import type { Laptop } from "@waggle/local-swarm/testing";
import { loadTestImage } from "@waggle/test-hosts";
import { selectSteps } from "./workflow.ts";

const PAGE = resolve(import.meta.dirname, "../../../../../docs/recipes/GITHUB.md");
const REPOSITORY = "team/shop";

/** Serves each version that has run on its volume. */
const DOCKERFILE = `FROM waggle-test:1
COPY version /
STOPSIGNAL SIGKILL
CMD grep -qsf /version /data/index.html || cat /version >>/data/index.html; exec httpd -f -h /data
`;

const CREATE_WILDCARD = `openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 90 \\
  -subj /CN=previews -addext 'subjectAltName=DNS:*.preview.example.com' -out chain.pem -keyout key.pem`;

interface Repository {
  /** Changes what the image serves. */
  readonly commit: (version: string) => Promise<void>;
  /** Runs a script in the administrator's folder. */
  readonly shell: Laptop["shell"];
  /** Runs the workflow for a push, or for pull request 12. Resolves to its output. */
  readonly receive: (event: string, action?: string, fromRepository?: string) => Promise<string>;
}

/** Creates the project, the users and the secrets. */
export async function openRepository(laptop: Laptop): Promise<Repository> {
  const page = await readFile(PAGE, "utf8");
  const [compose = "", override = "", createUsers = "", workflow = ""] = Array.from(
    page.matchAll(/^```\w+\n(.*?)^```/gms),
    ([, block]) => block,
  );
  const cwd = join(laptop.host.directory, "github");
  const project = join(cwd, "project");
  await mkdir(project, { recursive: true });
  const commit = (version: string) => writeFile(join(project, "version"), `${version}\n`);
  const shell: Laptop["shell"] = (script, more) =>
    laptop.shell(script, { cwd, timeoutMs: 200_000, ...more });
  const read = (name: string) => readFile(join(cwd, name), "utf8");

  const built = process.env["WAGGLE_BUILT_PROGRAM"];
  const app = built === undefined ? "../swarm-node" : resolve(built, "../..");
  const [archive] = await Promise.all([
    shell(`npm pack --silent --offline --ignore-scripts ${app}`),
    shell(`${CREATE_WILDCARD}\n${createUsers}`),
    loadTestImage(laptop.host),
    writeFile(join(project, "compose.yaml"), compose),
    writeFile(join(project, "compose.preview.yaml"), override),
    writeFile(join(project, "Dockerfile"), DOCKERFILE),
    commit("one"),
  ]);
  const vars = { SWARM_NODE_PACKAGE: join(cwd, archive.trim()) };
  const environments = {
    production: { WAGGLE_CREDENTIALS: await shell("cat ~/github-main.credentials") },
    preview: {
      WAGGLE_CREDENTIALS: await shell("cat ~/github-previews.credentials"),
      PREVIEW_CHAIN: await read("chain.pem"),
      PREVIEW_KEY: await read("key.pem"),
    },
  };

  async function receive(name: string, action?: string, from = REPOSITORY): Promise<string> {
    const request = { head: { repo: { full_name: from } }, user: { login: "ann" } };
    const event = action === undefined ? {} : { action, number: 12, pull_request: request };
    const github = { repository: REPOSITORY, event_name: name, event };
    // Each run gets a new machine, without the program or the administrator's context.
    const home = await mkdtemp(join(cwd, "runner-"));
    const workspace = await mkdtemp(join(home, "workspace-"));
    const runner = {
      CI: "true",
      HOME: home,
      XDG_CONFIG_HOME: home,
      npm_config_prefix: home,
      npm_config_offline: "true",
    };
    let output = "";
    for (const { uses, run, env } of selectSteps(workflow, { github, vars, environments })) {
      if (uses?.startsWith("actions/checkout@")) await cp(project, workspace, { recursive: true });
      else {
        const script = `exec 2>&1; unset -f swarm-node; PATH=$HOME/bin:$PATH\n${run}`;
        output += await shell(script, { cwd: workspace, env: { ...runner, ...env } });
      }
    }
    return output;
  }

  return { commit, shell, receive };
}

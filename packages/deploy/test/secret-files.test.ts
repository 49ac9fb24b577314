import { execFileSync } from "node:child_process";
import { generateKeyPairSync } from "node:crypto";
import { mkdir, rm, symlink, writeFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import { type Client, ClientError } from "@waggle/client";
import { credentialsFolder } from "@waggle/client/internal";
import { loadProject } from "@waggle/compose";
import { describe, expect, test } from "vitest";
import { shipProject, translate } from "../src/deploy-project.ts";
import { createDeployment } from "../src/deployment.ts";
import { SECRET_FILES_RECORDED_MAX } from "../src/limits.ts";
import { SecretGuard } from "../src/secret-files/guard.ts";
import { recognize } from "../src/secret-files/recognize.ts";
import { readRecordedFiles, recordSecretFile } from "../src/secret-files/record.ts";
import { readStart } from "../src/secret-files/search.ts";
import { createManager, folderWith } from "./shipping.ts";

const KEY = `SWMKEY-1-${"k".repeat(43)}\n`;
const BUCKET = "AWS_ACCESS_KEY_ID=id\nAWS_SECRET_ACCESS_KEY=c2VjcmV0\n";
const PEM = generateKeyPairSync("ed25519").privateKey.export({ type: "pkcs8", format: "pem" });

const BUILD = "services: { web: { build: . } }";
const PROCESS = "services: { web: { image: process, build: ., command: run } }";
const COPY_ALL = "FROM scratch\nCOPY . .\n";

type Files = Readonly<Record<string, string>>;

/** Ships a project. Builds fail for lack of an Engine, which is after the search. */
async function setup(compose: string, files: Files) {
  const directory = await folderWith({ "compose.yaml": `name: shop\n${compose}`, ...files });
  const home = await folderWith();
  const env = { HOME: home, PATH: home, DOCKER_HOST: `unix://${home}/none.sock` };
  const manager = createManager();
  const none = { list: () => Promise.resolve([]) };
  const client = { ...manager.client, services: none, volumes: none } as unknown as Client;
  /** Returns the messages of the hazards and warnings. */
  const ship = async (dryRun = false, accept = ["secret-file"]) => {
    const warnings: string[] = [];
    const uploadsBefore = manager.uploads.length;
    const deployment = createDeployment(client, "shop", {
      env,
      dryRun,
      accept,
      onEvent: (event) => {
        if (event.type !== "warning" && event.type !== "hazard") return;
        expect(manager.uploads).toHaveLength(uploadsBefore);
        warnings.push(event.type === "hazard" ? event.hazard.Message : event.message);
      },
    });
    const project = await translate(deployment, await loadProject({ directory }));
    const guard = new SecretGuard(deployment, project);
    const shipped = await shipProject(deployment, project, guard).catch((error: unknown) => {
      if (!project.translation.sources.some(({ kind }) => kind === "build")) throw error;
    });
    if (warnings.some((text) => text.includes("enter the bundle"))) {
      expect(manager.uploads).toHaveLength(uploadsBefore);
    }
    await shipped?.uploadRest();
    return warnings;
  };
  return { directory, env, ship, client, uploads: manager.uploads };
}

/** The files that the messages name. */
function namesIn(warnings: readonly string[]): string[] {
  return Array.from(warnings.join("\n").matchAll(/[:,] (\S+) \(/g), ([, name]) => name!).sort();
}

/** The files that are hazards. */
async function namedIn(compose: string, files: Files): Promise<string[]> {
  return namesIn(await (await setup(compose, files)).ship());
}

test.each([
  ["a backup key or unlock key", `Enter this key:\n\n    ${KEY}`],
  ["a backup key or unlock key", Buffer.from(`\uFEFF${KEY}`, "utf16le")],
  ["credentials of a bucket", Buffer.from("\uFEFFAWS_SECRET_ACCESS_KEY=c2VjcmV0\r\n", "utf16le")],
  ["credentials of a bucket", "[default]\n  aws_secret_access_key = c2Vj/cmV0 # backups\n"],
  ["an invitation", `WGLINV-1-${btoa("host:7376")}-${"f".repeat(50)}-${"s".repeat(25)}`],
  ["looks like a private key", PEM],
  [undefined, "The key has the form SWMKEY-1-…"],
  [undefined, 'AWS_SECRET_ACCESS_KEY = os.environ["KEY"]\nAWS_SECRET_ACCESS_KEY=${KEY}\n'],
  [undefined, 'const header = "-----BEGIN PRIVATE KEY-----";\nPASSWORD=1\n'],
])("content %# is recognized as: %s", (what, content) => {
  expect(recognize(Buffer.from(content), "file")?.what).toBe(what);
});

test.each([
  ["config", '[http "https://a.test/"]\n\textraheader = AUTHORIZATION: basic eDp5', true],
  ["config", '[remote "origin"]\n\turl = https://gitlab-ci-token:abc@a.test/b.git', true],
  [
    "config",
    '[remote "origin"]\n\turl = https://ada@a.test:443/b.git\n\turl = git@a.test:b',
    false,
  ],
  [".npmrc", "//a.test/:_authToken=abc", true],
  [".npmrc", "//a.test/:_authToken=${NPM_TOKEN}", false],
  ["prod.env", "DATABASE_URL=postgres://app:abc@db/app", true],
  [".env", "PORT=80\nDEBUG=true\nCOMPOSE_PROFILES=a\nPASSWORD=\n", false],
])("%s with %j is secret: %s", (name, content, isSecret) => {
  expect(recognize(Buffer.from(content), name) !== undefined).toBe(isSecret);
});

describe("a bundle", () => {
  test("is sent only after its hazard and the plan are accepted, which a dry run reports too", async () => {
    const { ship, uploads } = await setup(PROCESS, { "a/renamed": KEY, "s3.env": BUCKET });
    await expect(ship(false, [])).rejects.toThrow("--accept secret-file");
    expect(uploads).toEqual([]);
    const planned = await ship(true);
    expect(namesIn(planned)).toEqual(["a/renamed", "s3.env"]);
    expect([await ship(), await ship()]).toEqual([planned, planned]);
    expect(uploads).toHaveLength(3);
  });

  test("has no hazard for what it lacks, or for what the user asks for by name", async () => {
    const compose = `services: { web: { image: process, build: ., command: run, env_file: s3.env, secrets: [key] } }
secrets: { key: { file: backup.key } }`;
    const files = { "s3.env": BUCKET, "backup.key": KEY, ".env.prod": BUCKET, "old/a": KEY };
    const wanted = { ".dockerignore": "old\n!wanted\n!*.key", wanted: KEY, "other.key": KEY };
    expect(await namedIn(compose, { ...files, ...wanted })).toEqual(["other.key"]);
  });

  test("of a mounted folder has a hazard despite .dockerignore, but none for a private key", async () => {
    const compose = 'services: { web: { image: process, command: run, volumes: ["./a:/a:ro"] } }';
    const files = { "a/.dockerignore": "*", "a/backup.key": KEY, "a/tls.pem": PEM, outside: KEY };
    const named = await namedIn(compose, { ...files, "a/prod.env": "DB_PASSWORD=x" });
    expect(named).toEqual(["a/backup.key", "a/prod.env"]);
    expect(await namedIn(compose.replace("./a:", ".:"), files)).toContain("a/tls.pem");
  });

  test("of a mounted folder has a hazard for the key of a user's context", async () => {
    const compose = 'services: { web: { image: process, command: run, volumes: ["./a:/a:ro"] } }';
    const files = { "a/waggle/keys/prod/key.pem": PEM, "a/tls/key.pem": PEM };
    const { directory, env, ship } = await setup(compose, files);
    Object.assign(env, { XDG_CONFIG_HOME: join(directory, "a") });
    expect(namesIn(await ship())).toEqual(["a/waggle/keys/prod/key.pem"]);
  });
});

describe("a build", () => {
  const compose = `services: { web: { build: ., env_file: settings, secrets: [a] } }
secrets: { a: { file: conf/password } }`;
  const files = { settings: "DB_PASSWORD=x", "conf/password": "x", "tls.pem": PEM };
  const all = ["conf/password", "settings", "tls.pem"];

  test.each([
    ["COPY . .", all],
    ["copy --chown=1:1 \\\n  ./ /app", all],
    ["ADD * /app/", all],
    [
      "COPY . .\nFROM scratch AS Base\nCOPY conf .\nFROM base\nCOPY *.pem .",
      ["conf/password", "tls.pem"],
    ],
    ['COPY ["my conf", "conf/", "/settings"]', ["conf/password"]],
    ["COPY *.pem src /settings", ["tls.pem"]],
    ["COPY --from=other . .\nRUN --mount=type=secret,id=a make\nCOPY src .", []],
  ])("with %j ships %j", async (lines, names) => {
    const Dockerfile = `FROM scratch\n${lines}\n`;
    expect(await namedIn(compose, { ...files, Dockerfile })).toEqual(names);
  });

  test.each([
    "COPY $FOLDER /app",
    "COPY --exclude=a . .",
    "RUN --mount=target=/src cp -r /src /app",
    "COPY . .\nFROM scratch\nCOPY --from=0 /a /a",
  ])("with %j has no hazard before its image shows one", async (lines) => {
    const Dockerfile = `FROM scratch\n${lines}\n`;
    expect(await namedIn(compose, { ...files, key: KEY, Dockerfile })).toEqual([]);
  });

  test("has a hazard only once it turns out that its image cannot be pulled", async () => {
    const pulled = "services: { web: { build: ., image: a.test/web, pull_policy: missing } }";
    const { ship, client } = await setup(pulled, { Dockerfile: COPY_ALL, key: KEY });
    const answerWith = (request: () => Promise<unknown>) => Object.assign(client, { request });
    const Descriptor = { digest: `sha256:${"a".repeat(64)}` };
    answerWith(() => Promise.resolve({ Descriptor, Platforms: [] }));
    expect(await ship()).toEqual([]);
    answerWith(() =>
      Promise.reject(new ClientError("refused", "manifest unknown", { status: 404 })),
    );
    expect(namesIn(await ship())).toEqual(["key"]);
  });

  test("whose Dockerfile cannot be read stops the deployment before anything is sent", async () => {
    const two = "services: { a: { image: process, build: a, command: run }, b: { build: b } }";
    const files = { "a/run": "", "b/Dockerfile/is-a-folder": "", "b/key": KEY };
    const { directory, env, client, uploads } = await setup(two, files);
    const events: string[] = [];
    const onEvent = ({ type }: { type: string }) => events.push(type);
    const deployment = createDeployment(client, "shop", { env, onEvent });
    const project = await translate(deployment, await loadProject({ directory }));
    events.length = 0;
    const guard = new SecretGuard(deployment, project);
    await expect(shipProject(deployment, project, guard)).rejects.toMatchObject({
      code: "source-failed",
      message: expect.stringMatching(/^shop_b: EISDIR.* No service was changed/) as string,
    });
    expect([events, uploads]).toEqual([[], []]);
  });

  test("ends at its target", async () => {
    const Dockerfile = "FROM scratch AS small\nCOPY *.pem .\nFROM small\nCOPY . .";
    const targeted = compose.replace("build: .", "build: { target: small }");
    expect(await namedIn(targeted, { ...files, Dockerfile })).toEqual(["tls.pem"]);
  });

  test("has a hazard for a key that it does not copy only if a manager gets the context", async () => {
    const harmless = { ".env": "PORT=80\nPASSWORD=\n", ".env.example": BUCKET };
    const stray = { "backup.key": KEY, ...harmless };
    expect(await namedIn(BUILD, { ...stray, Dockerfile: COPY_ALL })).toEqual(["backup.key"]);
    const { ship, client } = await setup(BUILD, { ...stray, Dockerfile: "FROM scratch" });
    expect(await ship()).toEqual([]);
    Object.assign(client, { version: () => Promise.resolve({ Os: "linux", Arch: "amd64" }) });
    expect(namesIn(await ship())).toEqual(["backup.key"]);
  });

  test("may ship the environment files and test keys that Git tracks, but no key of the swarm", async () => {
    const { directory, env, ship } = await setup(compose, {
      ...files,
      key: KEY,
      Dockerfile: COPY_ALL,
    });
    env.PATH = dirname(execFileSync("sh", ["-c", "command -v git"], { encoding: "utf8" }));
    execFileSync("sh", ["-c", "git init -q && git add ."], { cwd: directory, env });
    await writeFile(join(directory, ".env"), "STRIPE=real");
    const messages = await ship();
    expect(namesIn(messages)).toEqual([".env", "conf/password", "key"]);
    expect(messages[0]).toContain("Add the lines `.env`, `key`, `conf/password` to .dockerignore");
  });

  test("has a hazard for a token of Git, and for an environment file that Git ignores", async () => {
    const values = { ".env.local": "A=value", ".env.new": "A=value", ".gitignore": "*.local" };
    const { directory, env, ship } = await setup(BUILD, { ...values, Dockerfile: COPY_ALL });
    env.PATH = dirname(execFileSync("sh", ["-c", "command -v git"], { encoding: "utf8" }));
    const script = "git init -q && git config http.extraheader 'AUTHORIZATION: basic eDp5'";
    execFileSync("sh", ["-c", script], { cwd: directory, env });
    expect(namesIn(await ship())).toEqual([".env.local", ".git/config"]);
  });

  test("follows the ignore file of its Dockerfile, and that of each additional context", async () => {
    const { ship } = await setup(
      "services: { web: { build: { context: web, additional_contexts: { lib: lib } } } }",
      {
        "web/Dockerfile": "FROM scratch\nCOPY --from=lib . .\nCOPY a b ./",
        "web/Dockerfile.dockerignore": "a",
        ...{ "web/.dockerignore": "b", "web/a": KEY, "web/b": KEY, "web/c": PEM },
        ...{ "lib/.dockerignore": "b", "lib/a": KEY, "lib/b": KEY, "lib/c": PEM },
      },
    );
    const warnings = await ship();
    expect(namesIn(warnings)).toEqual(["lib/a", "lib/c", "web/b"]);
    expect(warnings[0]).toContain("the line `b` to web/Dockerfile.dockerignore");
  });

  test("shares its hazard with the others of the same folder", async () => {
    const two = "services: { a: { build: . }, b: { build: { context: ., args: [A=1] } } }";
    expect(await namedIn(two, { Dockerfile: COPY_ALL, key: KEY })).toEqual(["key"]);
  });

  test("of a large folder has a hazard for keys under any name and recorded files at any depth", async () => {
    const many = Array.from({ length: 5_000 }, (_, at) => [`a/${at}`, ""]);
    const { directory, env, ship } = await setup(BUILD, {
      ...(Object.fromEntries(many) as Files),
      ...{ Dockerfile: COPY_ALL, top: KEY, "a/b/notes": KEY, "a/b/word": "x" },
    });
    await recordSecretFile(join(directory, "a/b/word"), env);
    expect(namesIn(await ship())).toEqual(["a/b/notes", "a/b/word", "top"]);
  });
});

test("a config that holds a key is a hazard, and a secret is not", async () => {
  const compose = `services: { web: { image: process, command: run, configs: [a], secrets: [b] } }
configs: { a: { file: key } }
secrets: { b: { file: key } }`;
  expect(await (await setup(compose, { key: KEY })).ship()).toEqual([
    expect.stringMatching(/^shop_a: this config holds a backup key/),
  ]);
});

test("a search stops if a file fails to read, because a build might still ship it", () => {
  // Nothing is mapped at the start of a process's memory.
  if (process.platform === "linux") expect(() => readStart("/proc/self/mem")).toThrow("EIO");
  expect(readStart(join(import.meta.dirname, "missing"))).toHaveLength(0);
});

describe("the record", () => {
  test("has the real paths of regular files, also of commands that run at once", async () => {
    const folder = await folderWith({ a: "", b: "" });
    const env = { HOME: await folderWith() };
    await symlink("b", join(folder, "link"));
    const given = ["a", "link", "missing", "."].map((name) => join(folder, name));
    await Promise.all(given.map((path) => recordSecretFile(path, env)));
    expect(await readRecordedFiles(env)).toEqual(new Set([join(folder, "a"), join(folder, "b")]));
  });

  test("forgets deleted files when it is full, and says if it cannot be written", async () => {
    const folder = await folderWith({ old: "", new: "", "waggle/secret-files": "" });
    const env = { XDG_STATE_HOME: folder };
    const gone = Array.from({ length: SECRET_FILES_RECORDED_MAX }, (_, at) => `${folder}/${at}\n`);
    await writeFile(join(folder, "waggle/secret-files"), `${folder}/old\n${gone.join("")}`);
    await recordSecretFile(join(folder, "new"), env);
    expect([...(await readRecordedFiles(env))]).toEqual([`${folder}/old`, `${folder}/new`]);
    await rm(join(folder, "waggle"), { recursive: true });
    await writeFile(join(folder, "waggle"), "no folder");
    await expect(recordSecretFile(join(folder, "new"), env)).rejects.toThrow("EEXIST");
    expect(await readRecordedFiles(env)).toEqual(new Set());
  });

  test("gives a warning if it cannot be read, and the search continues", async () => {
    const { env, ship } = await setup(PROCESS, { key: KEY });
    await mkdir(join(env.HOME, ".local/state/waggle/secret-files"), { recursive: true });
    expect(await ship()).toEqual([
      expect.stringContaining("secret-files could not be read (EISDIR)"),
      expect.stringContaining("key (a backup key"),
    ]);
  });

  test("gives a warning if the keys of the contexts cannot be listed", async () => {
    const { env, ship } = await setup(PROCESS, {});
    const folder = credentialsFolder("", env);
    await mkdir(dirname(folder), { recursive: true });
    await symlink(folder, folder);
    expect(await ship()).toEqual([
      expect.stringMatching(/\(ELOOP\), so the keys of your contexts/),
    ]);
  });
});

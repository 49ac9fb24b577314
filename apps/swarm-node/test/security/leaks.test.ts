import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { createLaptop, waitUntil } from "@waggle/local-swarm/testing";
import { loadTestImage, startCapture, startRegistry, startS3 } from "@waggle/test-hosts";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { Markers } from "./leaks/markers.ts";
import { searchServer, watchProcessList } from "./leaks/places.ts";
import { blog, broken, shop, writeFiles } from "./leaks/projects.ts";

const MANUAL = new URL("../../../../docs/reference/SECURITY.md", import.meta.url);
const WEBHOOK_PORT = 8099;
const WEBHOOK = `http.createServer((request, response) => {
  request.on("data", (data) => fs.appendFileSync(process.argv[1], data)).on("end", () => response.end());
}).listen(${WEBHOOK_PORT})`;

/** The table of the manual: each kind of secret, and the places where it may be. */
async function readAllowedPlaces(): Promise<Map<string, string[]>> {
  const section = (await readFile(MANUAL, "utf8")).split("## Where secrets are")[1]!;
  const rows = [...section.split("\n## ")[0]!.matchAll(/^\| (.+?) +\| (.+?) +\|$/gm)].slice(2);
  const listOf = (cell: string): string[] => (cell === "nowhere" ? [] : cell.split(", "));
  return new Map(rows.flatMap((row) => listOf(row[1]!).map((kind) => [kind, listOf(row[2]!)])));
}

// The tests are the steps of one life, with the defaults of each command.
const tags = ["engines", "new-engine", "sshd", "registry", "rclone", "curl", "tcpdump"];
describe("a marker in each kind of secret", { tags }, () => {
  const markers = new Markers();
  const cleanUp = new AsyncDisposableStack();
  const ending = new AbortController();
  /** What others have seen. It is searched at the end, when all markers exist. */
  const seen: [place: string, where: string, text: string][] = [];
  let life: Awaited<ReturnType<typeof setUp>>;

  async function setUp() {
    const laptop = cleanUp.use(await createLaptop({ servers: 2, engines: true }));
    const { host } = laptop;
    const [manager, worker] = [laptop.servers[0]!, laptop.servers[1]!];
    const login = { username: "me", password: markers.add("needed registry login") };
    const open = cleanUp.use(await startRegistry(manager));
    const closed = cleanUp.use(await startRegistry(host, login));
    const s3 = cleanUp.adopt(await startS3("rclone", host), (server) => server.stop());
    const auths = {
      [open.address]: { auth: btoa(`me:${markers.add("other registry login")}`) },
      [closed.address]: { auth: btoa(`me:${login.password}`) },
    };
    await writeFiles(host.directory, {
      ".docker/config.json": JSON.stringify({ auths }),
      "payments/Dockerfile": "FROM waggle-test:1\nCOPY source /",
      "payments/source": markers.add("file of a private image"),
      alerts: "",
    });
    const images = { public: `${open.address}/cache:1`, private: `${closed.address}/payments:1` };
    await loadTestImage(laptop.hosts.all);
    await laptop.shell(`
      docker tag waggle-test:1 ${images.public}; docker build -q -t ${images.private} payments
      for image in ${images.public} ${images.private}; do docker push -q $image; docker rmi $image; done
      node -e '${WEBHOOK}' alerts >/dev/null 2>&1 &`);
    // The registries and the webhook of this test have no TLS.
    const filter = `not port 5000 and not port ${WEBHOOK_PORT}`;
    const captures = await Promise.all(laptop.servers.map((each) => startCapture(each, filter)));
    for (const each of captures) cleanUp.defer(() => each.stop());
    const commandLines = watchProcessList(ending.signal);
    return { laptop, manager, worker, s3, images, captures, commandLines };
  }

  /** Runs `swarm-node` as CI does. Resolves to all its output, also if it fails. */
  async function attempt(line: string, more: { cwd?: string; input?: string; user?: string } = {}) {
    const { cwd = ".", user, input } = more;
    const { directory } = life.laptop.host;
    const home = user && join(directory, user);
    const env = home ? { HOME: home, DOCKER_CONFIG: home, DOCKER_HOST: `unix://${home}/none` } : {};
    const options = { cwd: join(directory, cwd), input, env, timeoutMs: 200_000 };
    const { code, stdout, stderr } = await life.laptop.start(line.split(" "), options).result;
    seen.push([user ? "other users" : "piped output", line, stdout + stderr]);
    return { code, output: stdout + stderr };
  }

  async function run(...args: Parameters<typeof attempt>): Promise<string> {
    const { code, output } = await attempt(...args);
    expect(code, output).toBe(0);
    return output;
  }

  const write = (name: string, files: Record<string, string>): Promise<string> =>
    writeFiles(join(life.laptop.host.directory, name), files);
  const read = (name: string): Promise<string> =>
    readFile(join(life.laptop.host.directory, name), "utf8");
  async function searchServers(moment: string): Promise<void> {
    for (const server of life.laptop.servers) await searchServer(markers, server, moment);
  }

  beforeAll(async () => void (life = await setUp()));
  afterAll(async () => {
    ending.abort();
    await cleanUp.disposeAsync();
  });

  test("a swarm is created", async () => {
    const { laptop } = life;
    await run("machine add root@h1");
    await run("machine add root@h2 --role worker");
    const webhook = `http://${laptop.host.address}:${WEBHOOK_PORT}/${markers.add("webhook URL")}`;
    await run("alert set -", { input: webhook });
    for (const role of ["worker", "manager"]) {
      markers.add("join token", (await laptop.run(["join-token", "-q", role])).trim().slice(-20));
    }
    for (const { directory } of laptop.servers) {
      const identity = await readFile(join(directory, "waggle/identity.json"), "utf8");
      // The second line of the key has no part that all keys share.
      markers.add("node's key", /PRIVATE KEY-----\\n.{64}\\n(.{32})/.exec(identity)![1]);
    }
  });

  test("tasks print their secrets, and fail", async () => {
    const printed = (): string => markers.add("secret that a task prints");
    await write("broken", broken);
    await run("env import -", { cwd: "broken", input: `PASSWORD=${printed()}\nKEY=${printed()}` });
    const { output } = await attempt("deploy --yes --no-rollback --timeout 20s", { cwd: "broken" });
    expect(output).toContain("cannot connect to");
  });

  test("a project is deployed from a folder with secret files", async () => {
    const { laptop, s3, images } = life;
    const password = markers.add("route password");
    const staff = await laptop.host.run(["htpasswd", "-niB", "ann"], { input: password });
    markers.add("hash of a route password", staff.trim().slice(-30));
    const variables = {
      DB_PASSWORD: markers.add("stored variable"),
      NPM_TOKEN: markers.add("build argument"),
    };
    const lines = Object.entries(variables).map(([name, value]) => `${name}=${value}\n`);
    await write("shop", {
      ...shop(images),
      ".env": lines.join(""),
      "api.key": markers.add("secret"),
      "staff.htpasswd": staff,
      "s3.env": `AWS_ACCESS_KEY_ID=${s3.accessKeyId}\nAWS_SECRET_ACCESS_KEY=${s3.secretAccessKey}\n`,
      curlrc: `user = "ann:${password}"\ncookie = "session=${markers.add("visitor's cookie")}"`,
    });
    markers.add("bucket credentials", s3.secretAccessKey);
    await laptop.shell(`
      mv shop/curlrc .; cd shop; git init -q; git add Dockerfile compose.yaml conf
      git -c user.name=Ann -c user.email=ann@shop.test commit -qm "Open the shop"`);
    // As a checkout in CI leaves it.
    const header = `AUTHORIZATION: basic ${btoa(`x-access-token:${markers.add("Git token")}`)}`;
    const config = await read("shop/.git/config");
    await write("shop", { ".git/config": `${config}[http]\n\textraheader = ${header}\n` });
    const cwd = "shop";
    await run("env import .env", { cwd });
    await run("backup ../first.backup --key-file conf/backup.key", { cwd });
    markers.add("backup key", (await read("shop/conf/backup.key")).trim().slice(-20));

    await attempt("deploy", { cwd });
    await attempt("deploy --yes", { cwd });
    await searchServers("without .dockerignore");

    await laptop.shell("mv shop/conf/backup.key .; rm shop/.env");
    await write("shop", { ".dockerignore": ".git\n*.env\n*.key\n*.htpasswd\n" });
    await run("deploy --yes", { cwd });
    // The manager passes the request on to the worker.
    const curl = `curl -skf -m 5 --noproxy '*' -K curlrc --connect-to ::${life.manager.address}:`;
    await expect.poll(() => laptop.shell(`${curl} https://shop.test/`)).toBe("page\n");
  });

  test("the swarm is backed up", async () => {
    const bucket = `s3://bucket/prod --endpoint ${life.s3.endpoint} --credentials-file shop/s3.env`;
    await run(`offsite set ${bucket} --key-file backup.key --keep 1`);
    await run("backup all.backup --all --key-file backup.key");
    const file = join(life.laptop.host.directory, "all.backup");
    seen.push(["backups", "all.backup", await readFile(file, "latin1")]);
  });

  test("other users and tasks look around", async () => {
    const { laptop } = life;
    const image = /[\d.:]+\/payments:1@sha256:\w+/.exec(
      await laptop.run(["service", "inspect", "shop_payments"]),
    )![0];
    const users = { blog: "--role deploy --stack blog", auditor: "--role read" };
    for (const [user, options] of Object.entries(users)) {
      const answer = await laptop.run(["user", "add", user, ...options.split(" ")]);
      const invitation = /WGLINV\S+/.exec(answer)![0];
      markers.add("invitation", invitation.slice(-20));
      await write(user, blog(image));
      await run("context add swarm -", { user, input: invitation });
    }
    await attempt("deploy --yes --no-rollback --timeout 15s", { user: "blog", cwd: "blog" });
    const questions = [
      "service logs blog_web",
      "service inspect shop_web shop_payments",
      "service ps --no-trunc broken_crashes broken_unhealthy",
      "explain service broken_crashes",
      "events --since 1h --until 0s --json",
      "status --json",
    ];
    for (const user of Object.keys(users)) {
      for (const line of questions) await attempt(line, { user });
    }

    const script = "cat /var/lib/waggle/identity.json; echo done; exec sleep 9999";
    await laptop.run(["service", "create", "--name=reader", "process", "sh", "-c", script]);
    await expect.poll(async () => (await attempt("service logs reader")).output).toContain("done");
  });

  test("the failures are reported", async () => {
    const alert = async () => (await read("alerts")).includes("broken_crashes") || undefined;
    await waitUntil("the alert", alert, { timeoutMs: 200_000 });
    await run("service ps --no-trunc broken_crashes broken_unhealthy");
    for (const name of ["crashes", "unhealthy"]) await attempt(`explain service broken_${name}`);
    for (const line of ["status", "alert ls", "offsite status", "stack history shop", "info"]) {
      await attempt(line);
    }
    await run("events --since 1h --until 0s --json");
    await searchServers("while running");
  });

  test("the stacks are removed", async () => {
    await run("stack rm shop broken --volumes --yes");
    await searchServers("after the removal");
  });

  test("each was only where the manual says", async () => {
    ending.abort();
    seen.push(["alerts", "the webhook", await read("alerts")]);
    for (const line of await life.commandLines) {
      // That is the S3 server of this test.
      if (!line.startsWith("rclone\0")) seen.push(["process list", line, line]);
    }
    for (const each of life.captures) seen.push(["packets", "a server's link", each.text()]);
    for (const [place, where, text] of seen) markers.search(place, where, Buffer.from(text));

    const allowed = await readAllowedPlaces();
    const leaks = [...markers.found].flatMap(([kind, places]) =>
      [...places]
        .filter(([place]) => !allowed.get(kind)?.includes(place))
        .map(([place, where]) => `${kind} in ${place} (${where})`),
    );
    expect(leaks).toEqual([]);
    // The search works only if it finds the markers in the places that need them.
    const found = [...markers.found].map(([kind, places]) => [kind, [...places.keys()].sort()]);
    const listed = [...allowed].map(([kind, places]) => [kind, places.toSorted()]);
    expect(Object.fromEntries(found)).toEqual(Object.fromEntries(listed));
  });
});

import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { mkdirSync, openSync, readFileSync, writeFileSync } from "node:fs";
import { createServer, type AddressInfo } from "node:net";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import type { Commands } from "./rehearsal-commands.ts";

const VERDACCIO = "verdaccio@6.10.4";
const START_TIMEOUT_MS = 60_000;
const POLL_INTERVAL_MS = 100;

/** An npm registry on loopback that has the packages of this repository only. */
export interface Registry {
  /**
   * Lines for an `.npmrc`: the scope of this repository comes from here, all else from where it
   * came before.
   */
  readonly npmrc: string;
  /** The package.json of each published version of a package, oldest first. */
  readonly manifestsOf: (name: string) => Promise<PublishedManifest[]>;
}

interface PublishedManifest {
  readonly version: string;
  readonly repository?: { readonly url: string; readonly directory?: string };
}

/** Starts verdaccio with its configuration and packages in `folder`. It ends with `commands`. */
export async function startRegistry(
  commands: Commands,
  { folder, scope }: { readonly folder: string; readonly scope: string },
): Promise<Registry> {
  mkdirSync(folder);
  const config = {
    storage: "./packages",
    auth: { htpasswd: { file: "./users", max_users: 1 } },
    uplinks: {},
    packages: { [`${scope}/*`]: { access: "$all", publish: "$authenticated" } },
    log: { type: "stdout", format: "json", level: "warn" },
  };
  // JSON is YAML.
  writeFileSync(join(folder, "config.yaml"), JSON.stringify(config));
  // npx would not pass a signal on to verdaccio, so it only fetches it.
  const find = ["-y", "--prefer-offline", "-p", VERDACCIO, "-c", "command -v verdaccio"];
  const program = (await commands.run("npx", find, { cwd: folder })).trim();

  const host = `127.0.0.1:${await findFreePort()}`;
  const log = join(folder, "log");
  const server = commands.start(
    process.execPath,
    [program, "--config=config.yaml", `--listen=${host}`],
    {
      cwd: folder,
      output: openSync(log, "w"),
    },
  );
  const deadline = Date.now() + START_TIMEOUT_MS;
  while (!(await isReady(`http://${host}/-/ping`))) {
    if (server.exitCode !== null || Date.now() > deadline) {
      throw new Error(`The local registry did not start:\n${readFileSync(log, "utf8")}`);
    }
    await sleep(POLL_INTERVAL_MS, undefined, { signal: commands.signal });
  }
  const token = await createUser(host);
  return {
    npmrc: `${scope}:registry=http://${host}/\n//${host}/:_authToken=${token}\n`,
    manifestsOf: async (name) => {
      const response = await fetch(`http://${host}/${name.replace("/", "%2f")}`);
      if (!response.ok) return [];
      const { versions } = (await response.json()) as {
        versions: Record<string, PublishedManifest>;
      };
      return Object.values(versions);
    },
  };
}

async function findFreePort(): Promise<number> {
  const server = createServer().listen(0, "127.0.0.1");
  await once(server, "listening");
  const { port } = server.address() as AddressInfo;
  server.close();
  await once(server, "close");
  return port;
}

async function isReady(url: string): Promise<boolean> {
  try {
    return (await fetch(url)).ok;
  } catch {
    return false;
  }
}

/** Registries take packages from users only. Returns the token of a new one. */
async function createUser(host: string): Promise<string> {
  const name = "rehearsal";
  const response = await fetch(`http://${host}/-/user/org.couchdb.user:${name}`, {
    method: "PUT",
    headers: { "content-type": "application/json" },
    body: JSON.stringify({ name, password: randomBytes(16).toString("hex") }),
  });
  const { token } = (await response.json()) as { token?: string };
  if (token === undefined) {
    throw new Error(`The local registry created no user: status ${response.status}.`);
  }
  return token;
}

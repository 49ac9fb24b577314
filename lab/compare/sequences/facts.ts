// What a user sees of a deployed project. `/proc` is much cheaper than `docker exec`.
import { existsSync } from "node:fs";
import { readdir, readFile, stat, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { waitUntil } from "@waggle/local-swarm/testing";
import type { Host } from "@waggle/test-hosts";
import { inspectAll, type Inspected } from "../compose/engines.ts";
import type { Facts } from "../facts.ts";
import { DATA, PROJECT, SITE_HOST } from "./project.ts";
import { COMPOSE_LABEL } from "./world.ts";

/**
 * Without buildx, Compose enters an ignored folder only if an exception begins with its name. This
 * one matches no file.
 */
export const ENTER_FOLDER = "!src/absent";

/** The running containers of the project on a host, with the keys of their services. */
export async function runningOn(host: Host, label: string): Promise<[string, Inspected][]> {
  return (await inspectAll(host, label))
    .filter(({ State }) => State.Status === "running")
    .map((one) => [one.Config.Labels[label]!.replace(`${PROJECT}_`, ""), one]);
}

/** The variables and the files below `/www` of the running containers, and the page of `site`. */
export async function factsOf(host: Host, label: string): Promise<Facts> {
  const facts: Facts = new Map();
  // The old task of a route gets time to finish its requests, also after `deploy` has ended.
  const running = await waitUntil("one container of site", async () => {
    const all = await runningOn(host, label);
    return all.filter(([service]) => service === "site").length > 1 ? undefined : all;
  });
  for (const [service, { Config, State, NetworkSettings }] of running) {
    if (service === "db") {
      await waitUntil("db", () => existsSync(`/proc/${State.Pid}/root/tmp/ready`) || undefined);
    }
    if (service === "site") {
      // Compose has no routes.
      const [network] = label === COMPOSE_LABEL ? Object.values(NetworkSettings.Networks) : [];
      facts.set("site page", await pageAt(host, network?.IPAddress ?? host.address));
    }
    facts.set(service, facts.has(service) ? "several containers" : "one container");
    for (const line of Config.Env) facts.set(`${service} $${line.split("=")[0]}`, line);
    const root = `/proc/${State.Pid}/root/www`;
    for (const name of await readdir(root, { recursive: true })) {
      const stats = await stat(join(root, name));
      const content = stats.isFile()
        ? JSON.stringify(
            (await readFile(join(root, name), "utf8")).replace(`\n${ENTER_FOLDER}`, ""),
          )
        : "a folder";
      facts.set(`${service} /www/${name}`, `${content} (${(stats.mode & 0o7777).toString(8)})`);
    }
  }
  return facts;
}

/** The text and status of the page, such as `v1 200`. Waits until a server listens. */
export function pageAt(host: Host, address: string): Promise<string> {
  const curl = ["curl", "--silent", "--noproxy", "*", "--write-out", " %{http_code}"];
  return waitUntil("the page", () =>
    host.run([...curl, "--header", `Host: ${SITE_HOST}`, address]),
  );
}

/** Writes a file into the volume of `db`, as its clients would. */
export async function writeRow(host: Host, label: string, name: string): Promise<void> {
  const db = new Map(await runningOn(host, label)).get("db");
  if (db === undefined) throw new Error(`db does not run on ${host.name}`);
  await writeFile(`/proc/${db.State.Pid}/root${DATA}/${name}`, name);
}

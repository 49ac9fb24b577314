import { rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { waitUntil } from "@waggle/local-swarm/testing";
import type { Host } from "@waggle/test-hosts";
import { volumeFolder } from "../../support/stores.ts";
import { startOn } from "../start-on.ts";
import type { Postgres } from "./postgres.ts";
import { type Site, WAIT } from "./site.ts";

export const TRANSACTIONS = 3_000;

/**
 * What the source's network card sends and receives for one change: with a standby copy, with
 * rsync, and with `rsync -z`.
 */
export async function measureBytes(site: Site, postgres: Postgres) {
  const [source, target] = [site.worker("plain").host, site.worker("standby").host];
  const folder = volumeFolder(source, postgres.name);
  const mirrors = join(target.directory, "mirrors");
  const settings = join(target.directory, "rsyncd.conf");
  await writeFile(
    settings,
    `[mirrors]\npath = ${mirrors}\nread only = no\nuid = 0\ngid = 0\nreverse lookup = no\n`,
  );
  // With a socket as its input, rsync would serve only that.
  const server = 'exec rsync --daemon --no-detach --log-file=/dev/null --config="$0" </dev/null';
  startOn(target, ["sh", "-c", server, settings]);
  await waitUntil("rsync", () => source.run(["rsync", `${target.address}::`]));
  const rsync = (mirror: string, ...more: string[]) =>
    source.run(
      [
        "rsync",
        "-a",
        "--delete",
        "--inplace",
        "--no-whole-file",
        ...more,
        `${folder}/`,
        `${target.address}::mirrors/${mirror}`,
      ],
      WAIT,
    );

  await postgres.rest();
  await site.copy(postgres.name);
  await target.run(["mkdir", mirrors]);
  for (const name of ["plain", "compressed"]) {
    await target.run(["cp", "-a", folder, join(mirrors, name)], WAIT);
  }
  // By default, rsync compares times in whole seconds.
  await sleep(1_000);
  await postgres.transact(TRANSACTIONS);
  const bytes = {
    waggle: await bytesOf(source, () => site.copy(postgres.name)),
    rsync: await bytesOf(source, () => rsync("plain")),
    rsyncCompressed: await bytesOf(source, () => rsync("compressed", "-z")),
  };
  await rm(mirrors, { recursive: true });
  return bytes;
}

async function bytesOf(host: Host, work: () => Promise<unknown>): Promise<number> {
  const read = async (): Promise<number> => {
    const counters = /eth0:(.*)/
      .exec(await host.run(["cat", "/proc/net/dev"]))![1]!
      .trim()
      .split(/\s+/);
    return Number(counters[0]) + Number(counters[8]);
  };
  const before = await read();
  await work();
  return (await read()) - before;
}

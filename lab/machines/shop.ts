import { join } from "node:path";
import { output, until } from "./run.ts";
import { type Site, ssh } from "./site.ts";

/** The files of the volume, on its machine. */
export const DATA = "/var/lib/docker/volumes/shop_data/_data";

/** Deploys the project in `shop/`, whose web server then answers with this version. */
export async function deploy(site: Site, version: string): Promise<void> {
  const env = ["env", `--chdir=${join(import.meta.dirname, "shop")}`, `VERSION=${version}`];
  console.log(await output([...site.laptop, ...env, "swarm-node", "deploy", "--yes"]));
}

/**
 * Waits for an answer over HTTPS. It passes the firewall of m1, and the network between the
 * machines.
 */
export function untilServed({ laptop }: Site, version?: string): Promise<void> {
  return until("the answer of the shop", async () => {
    const page = await output([
      ...laptop,
      "curl",
      "-fsk",
      "-m20",
      "--noproxy",
      "*",
      "https://m1.test",
    ]);
    return version === undefined ? page !== "" : page === version;
  });
}

/** The machines with the volume and with its copy. */
export async function placesOf(site: Site): Promise<{ source: string; standby: string }> {
  const isFirst = (await ssh(site, "m1", `ls ${DATA}/log || true`)) !== "";
  return isFirst ? { source: "m1", standby: "m2" } : { source: "m2", standby: "m1" };
}

/**
 * Waits on a machine until a line of shell succeeds. A new login for each attempt would miss the
 * moment.
 */
export async function untilOn(
  site: Site,
  name: string,
  line: string,
  seconds = 0.5,
): Promise<void> {
  await ssh(site, name, `until ${line}; do sleep ${seconds}; done`);
}

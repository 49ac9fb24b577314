import { existsSync, readdirSync } from "node:fs";
import { basename, join } from "node:path";
import type { Host } from "./host.ts";
import { loadTestImage } from "./image.ts";

const INSTALLATIONS = "/usr/lib/postgresql";
const DATA = "/var/lib/postgresql/data";
const FILES = [
  "bin/postgres",
  "bin/initdb",
  "bin/psql",
  "bin/pg_dump",
  "bin/pg_isready",
  "lib/plpgsql.so",
  "lib/dict_snowball.so",
];

/**
 * Like the official image: `postgres` gets the data folder, creates a database if that is empty,
 * and drops root.
 */
const ENTRYPOINT = `set -e
[ "$1" = postgres ] || exec "$@"
mkdir -p "$PGDATA" /var/run/postgresql
chown app:app "$PGDATA" /var/run/postgresql
chmod 700 "$PGDATA"
if [ ! -s "$PGDATA/PG_VERSION" ]; then
  su app -c 'initdb --username=postgres --auth=trust --wal-segsize=1 -E UTF8'
  echo "host all all all trust" >>"$PGDATA/pg_hba.conf"
  echo "listen_addresses = '*'" >>"$PGDATA/postgresql.conf"
fi
exec su app -c 'exec "$0" "$@"' -- "$@"`;

/**
 * The folder of Debian's PostgreSQL, such as `/usr/lib/postgresql/15`. Undefined if it is not
 * installed.
 */
export function findPostgres(): string | undefined {
  const versions = existsSync(INSTALLATIONS) ? readdirSync(INSTALLATIONS) : [];
  return versions
    .map((version) => join(INSTALLATIONS, version))
    .findLast((folder) => FILES.every((file) => existsSync(join(folder, file))));
}

/**
 * Loads an image of this machine's PostgreSQL onto hosts with Engines, and resolves to its id. It
 * has busybox, `psql`, `pg_dump` and `pg_isready` too. Its data are in the `VOLUME`
 * `/var/lib/postgresql/data`. The user `postgres` needs no password.
 */
export async function loadPostgresImage(
  hosts: Host | readonly Host[],
  reference = "waggle-postgres:1",
): Promise<string> {
  const folder = findPostgres();
  if (folder === undefined) throw new Error("no image was made: apt-get install postgresql");
  return loadTestImage(hosts, {
    reference,
    copies: [
      ...FILES.map((file) => join(folder, file)),
      `/usr/share/postgresql/${basename(folder)}`,
    ],
    config: {
      Entrypoint: ["/bin/sh", "-c", ENTRYPOINT, "entrypoint"],
      Cmd: ["postgres"],
      Env: [`PATH=${folder}/bin:/bin`, `PGDATA=${DATA}`, "PGUSER=postgres"],
      ExposedPorts: { "5432/tcp": {} },
      StopSignal: "SIGINT",
      Volumes: { [DATA]: {} },
    },
  });
}

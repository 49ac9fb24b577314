// Images with the real programs, under the names that the recipes use.
import { readdir } from "node:fs/promises";
import { basename, join } from "node:path";
import { findPostgres, type Host, loadTestImage } from "@waggle/test-hosts";
import { POSTGRES_18_FOLDER } from "../../../../../scripts/check-folders.ts";

const FILES = [
  ...["postgres", "initdb", "psql", "pg_dump", "pg_restore", "pg_isready"].map(
    (name) => `bin/${name}`,
  ),
  "lib/plpgsql.so",
  "lib/dict_snowball.so",
];

/**
 * As in the official image, only a new database takes the password, and only other hosts must give
 * it.
 */
const ENTRYPOINT = `set -e
[ "$1" = postgres ] || exec "$@"
mkdir -p "$PGDATA"
chown app:app "$PGDATA"
if [ ! -s "$PGDATA/PG_VERSION" ]; then
  su app -c 'initdb -U "$POSTGRES_USER" --pwfile="$POSTGRES_PASSWORD_FILE" --auth=trust --no-sync --wal-segsize=1 -E UTF8'
  echo "CREATE DATABASE $POSTGRES_USER" | su app -c 'postgres --single -F postgres'
  echo "host all all all scram-sha-256" >>"$PGDATA/pg_hba.conf"
fi
exec su app -c 'exec postgres -F -h "*"'`;

/** Loads `postgres:15` from Debian, and `postgres:18` from conda-forge. */
export async function loadPostgresImages(host: Host): Promise<void> {
  const load = (version: number, folder: string, shared: string[], volume: string) =>
    loadTestImage(host, {
      reference: `postgres:${version}`,
      copies: [...FILES.map((file) => join(folder, file)), ...shared],
      // The programs may be in the home directory of root.
      folders: ["/var/run/postgresql", folder],
      config: {
        Entrypoint: ["/bin/sh", "-c", ENTRYPOINT, "entrypoint"],
        Cmd: ["postgres"],
        Env: [`PATH=${folder}/bin:/bin`, `PGDATA=${volume}/${version}`],
        StopSignal: "SIGINT",
        Volumes: { [volume]: {} },
      },
    });
  const debian = findPostgres()!;
  const share = join(POSTGRES_18_FOLDER, "share");
  const needed = (await readdir(share)).filter((name) => /\.|extension|zone|tsearch/.test(name));
  await Promise.all([
    load(15, debian, [`/usr/share/postgresql/${basename(debian)}`], "/var/lib/postgresql/data"),
    load(
      18,
      POSTGRES_18_FOLDER,
      needed.map((name) => join(share, name)),
      "/var/lib/postgresql",
    ),
  ]);
}

export function loadNodeExporterImage(hosts: readonly Host[]): Promise<string> {
  return loadTestImage(hosts, {
    reference: "quay.io/prometheus/node-exporter:latest",
    programs: ["prometheus-node-exporter"],
    config: { Entrypoint: ["prometheus-node-exporter"], User: "nobody" },
  });
}

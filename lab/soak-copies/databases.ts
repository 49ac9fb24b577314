// Databases that transfer amounts between accounts all the time. Each transaction also counts
// itself, and adds a row to a history.
import { basename, join } from "node:path";
import { findPostgres, type Host, loadTestImage } from "@waggle/test-hosts";

export const IMAGE = "waggle-databases:1";

const ACCOUNTS = 20_000;
const HISTORY_ROWS = 2_000;

export interface Database {
  readonly name: string;
  /** The programs that its image gets from the PATH, with their Debian packages. */
  readonly programs: Readonly<Record<string, string>>;
  /** The folders that are volumes. */
  readonly folders: readonly string[];
  /**
   * A script that makes the database ready for `client`. It creates one if the folders are empty,
   * and else recovers it.
   */
  readonly start: string;
  /** Runs the SQL of its input, prints bare values, and ends at the first error. */
  readonly client: string;
  /** A table with the numbers of all accounts in the column `i`. */
  readonly numbers: string;
  /** The database's own check of all tables and indexes, and what it prints if they are right. */
  readonly check: { readonly sql: string; readonly prints: RegExp };
}

function sqlite(mode: "wal" | "delete"): Database {
  return {
    name: mode === "wal" ? "sqlite-wal" : "sqlite-journal",
    programs: { sqlite3: "sqlite3" },
    folders: ["data"],
    start: `[ -e /data/db ] || sqlite3 /data/db 'pragma journal_mode=${mode}' >&2`,
    client:
      "sqlite3 -bail -cmd '.output /dev/null' -cmd 'pragma wal_autocheckpoint=50' -cmd .output /data/db",
    numbers: `(select value as i from generate_series(1, ${ACCOUNTS}))`,
    check: { sql: "pragma integrity_check;", prints: /^ok$/ },
  };
}

/** The databases have small logs and caches, so that they write to their tables all the time. */
export const DATABASES: readonly Database[] = [
  {
    name: "postgres",
    programs: {},
    folders: ["data", "wal"],
    start: `chown app /data /wal
      [ -e /data/db ] || su app -c 'initdb -U postgres --data-checksums --wal-segsize=1 --waldir=/wal/db /data/db' >&2
      rm -f /data/db/postmaster.pid
      su app -c 'pg_ctl -D /data/db -o "-k /tmp -c max_wal_size=4MB -c min_wal_size=2MB" start' >&2`,
    client: "psql -XAtq -v ON_ERROR_STOP=1 -h /tmp -U postgres",
    numbers: `generate_series(1, ${ACCOUNTS}) as i`,
    check: {
      sql: `create extension amcheck;
        select count(*) from pg_class, verify_heapam(oid) where relkind = 'r' and relnamespace = 'public'::regnamespace;
        select count(bt_index_parent_check(oid, true, true)) from pg_class where relkind = 'i' and relnamespace = 'public'::regnamespace;`,
      prints: /^0\n3$/,
    },
  },
  {
    name: "mariadb",
    programs: { mariadbd: "mariadb-server-core", mariadb: "mariadb-client-core" },
    folders: ["data"],
    start: `mkdir -p /data/db
      mariadbd --no-defaults --user=root --datadir=/data --socket=/tmp/socket --skip-grant-tables --skip-networking --innodb-log-file-size=4M --innodb-buffer-pool-size=6M >&2 &
      until [ -S /tmp/socket ]; do kill -0 $!; sleep 0.1; done`,
    client: "mariadb --no-defaults --socket=/tmp/socket --unbuffered --skip-column-names db",
    numbers: `(select seq as i from seq_1_to_${ACCOUNTS}) as numbers`,
    check: {
      sql: "check table accounts, history, counter extended;",
      prints: /^(?:db\.\w+\tcheck\tstatus\tOK\n?){3}$/,
    },
  },
  sqlite("wal"),
  sqlite("delete"),
];

/** The names of its volumes, in the order of its folders. */
export function volumesOf({ name, folders }: Database): string[] {
  return folders.map((folder) => `${name}-${folder}`);
}

/** A script that prints the counter after each confirmed transaction. */
export function writerOf({ start, client, numbers }: Database): string {
  const schema = `create table accounts (id int primary key, balance int, note text);
    create index balances on accounts (balance);
    insert into accounts select i, 0, '${"x".repeat(200)}' from ${numbers};
    create table history (n int primary key);
    create table counter (n int);
    insert into counter values (0);`;
  const transfer = [
    "begin",
    "update accounts set balance = balance - %d where id = %d",
    "update accounts set balance = balance + %d where id = %d",
    "update counter set n = n + 1",
    "insert into history select n from counter",
    `delete from history where n <= (select n from counter) - ${HISTORY_ROWS}`,
    "commit",
    "select n from counter",
  ].join("; ");
  const transfers = `function any(count) { return 1 + int(rand() * count) }
    BEGIN { for (;;) {
      for (i = 0; i < 10; i++) { amount = any(1000); printf "${transfer};\\n", amount, any(${ACCOUNTS}), amount, any(${ACCOUNTS}) }
      system("usleep 50000")
    } }`;
  return `${start}\n{ echo "${schema}"; awk '${transfers}'; } | ${client}`;
}

/**
 * Recovers the database in the volumes of the host, whose names begin with `prefix`, and resolves
 * to its counter.
 * @throws if a check fails.
 */
export async function recover(host: Host, database: Database, prefix = ""): Promise<number> {
  const { name, folders, start, client, check } = database;
  const mounts = folders.map((folder) => `--volume=${prefix}${name}-${folder}:/${folder}`);
  const input = `${check.sql}
    select count(*) from accounts; select sum(balance) from accounts;
    select count(*) from history; select max(n) from history; select n from counter;`;
  const line = [
    "run",
    "--rm",
    "-i",
    "--network=none",
    ...mounts,
    IMAGE,
    "sh",
    "-ec",
    `${start}\n${client}`,
  ];
  const lines = (await host.docker(line, { input, timeoutMs: 120_000 })).trim().split("\n");
  const found = lines.splice(-5).map(Number);
  if (!check.prints.test(lines.join("\n"))) {
    throw new Error(`its own check says: ${lines.join("; ")}`);
  }
  const counter = found.at(-1)!;
  const wanted = [ACCOUNTS, 0, Math.min(counter, HISTORY_ROWS), counter, counter];
  if (found.join() === wanted.join()) return counter;
  throw new Error(
    `accounts, sum, rows of history, last row and counter are ${found.join()}, not ${wanted.join()}`,
  );
}

export function programsOf(databases: readonly Database[]): Record<string, string> {
  return Object.fromEntries(databases.flatMap(({ programs }) => Object.entries(programs)));
}

/** Makes one image of this machine's databases. */
export async function loadDatabases(
  hosts: readonly Host[],
  databases: readonly Database[],
): Promise<void> {
  const postgres = findPostgres()!;
  const programs = ["postgres", "initdb", "pg_ctl", "psql"].map((name) => `bin/${name}`);
  const modules = ["plpgsql", "dict_snowball", "amcheck"].map((name) => `lib/${name}.so`);
  await loadTestImage(hosts, {
    reference: IMAGE,
    programs: Object.keys(programsOf(databases)),
    copies: [
      ...[...programs, ...modules].map((file) => join(postgres, file)),
      `/usr/share/postgresql/${basename(postgres)}`,
    ],
    config: { Env: [`PATH=${postgres}/bin:/bin`] },
  });
}

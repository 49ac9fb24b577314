import { spawn } from "node:child_process";
import { mkdir, writeFile } from "node:fs/promises";
import { join, resolve } from "node:path";
import { HostSwarm, type Machine, waitUntil } from "@waggle/local-swarm/testing";
import { loadTestImage } from "@waggle/test-hosts";
import { afterAll, beforeAll, describe, expect, test } from "vitest";

const EXAMPLE = resolve(import.meta.dirname, "../../../../../examples/restic");
const S3_PORT = 9000;
/** At each instant, `/a/count` is as long as `/b/count`, or one byte longer. */
const WRITE = `[ -e /a/big ] || { head -c 3000000 /dev/urandom >/a/big; : >/a/count; : >/b/count; chown 999:999 /a/big; sync; }
  while [ -z "$(cat /b/stop)" ]; do echo >>/a/count; echo >>/b/count; usleep 2000; done 2>/dev/null; sleep 1000`;
const SHOW = "md5sum /a/big; stat -c %u /a/big";

describe(
  "examples/restic, with an S3 server",
  { tags: ["engines", "bash", "jq", "rclone", "restic"] },
  () => {
    let swarm: HostSwarm;
    let old: Machine;
    let fresh: Machine;
    let folder: string;

    const run = ({ host, node }: Machine, ...argv: string[]): Promise<string> =>
      host.run(argv, {
        timeoutMs: 120_000,
        env: {
          PATH: `${folder}:${process.env["PATH"]}`,
          WAGGLE_DATA_DIR: node.dataDirectory,
          RESTIC_REPOSITORY: `s3:http://${fresh.host.address}:${S3_PORT}/bucket/swarm`,
          RESTIC_PASSWORD: "password",
          RESTIC_CACHE_DIR: join(folder, "cache"),
          AWS_ACCESS_KEY_ID: "test-user",
          AWS_SECRET_ACCESS_KEY: "test-secret",
          BACKUP_KEY_FILE: join(folder, "backup.key"),
        },
      });
    const inTask = async ({ host }: Machine, script: string): Promise<string> => {
      const id = await waitUntil(
        "the task",
        async () => (await host.docker(["ps", "-q"])).trim() || undefined,
      );
      return host.docker(["exec", id, "sh", "-c", script]);
    };

    beforeAll(async () => {
      swarm = await HostSwarm.create({ managers: 1, workers: 1 });
      [old, fresh] = swarm.machines as [Machine, Machine];
      folder = join(fresh.host.directory, "backups");
      await mkdir(join(folder, "s3/bucket"), { recursive: true });
      const command = `#!/bin/sh\nexec ${swarm.program.join(" ")} "$@"\n`;
      await writeFile(join(folder, "swarm-node"), command, { mode: 0o755 });
      // It ends with its host.
      const [program, ...args] = fresh.host.command([
        ...[
          "rclone",
          "serve",
          "s3",
          join(folder, "s3"),
          "--config=",
          "--auth-key=test-user,test-secret",
        ],
        `--addr=${fresh.host.address}:${S3_PORT}`,
      ]);
      spawn(program, args, { stdio: "ignore" });
      await Promise.all([swarm.start({ joinsWorkers: false }), loadTestImage(swarm.hosts.all)]);
    });
    afterAll(() => swarm.close());

    test("stores only complete backups, and restores the volumes of one instant", async () => {
      const Mounts = ["a", "b"].map(
        (name) => ({ Type: "volume", Source: `db_${name}`, Target: `/${name}` }) as const,
      );
      const Args = ["sh", "-c", WRITE];
      const ContainerSpec = { Image: "waggle-test:1", Args, StopSignal: "SIGKILL", Mounts };
      const Labels = { "waggle.pin-volumes": "true" };
      await old.node.client.services.create({
        Name: "db",
        Labels,
        TaskTemplate: { ContainerSpec },
      });
      await waitUntil("the S3 server", () => run(old, "restic", "init"));
      const files = await inTask(old, `until [ -s /b/count ]; do usleep 10000; done; ${SHOW}`);
      const backUp = (...options: string[]) => run(old, join(EXAMPLE, "backup.sh"), ...options);
      await backUp();

      await expect(backUp("--max-pause=1ms")).rejects.toThrow("no consistent copy of");
      const snapshots: unknown = JSON.parse(await run(old, "restic", "snapshots", "--json"));
      expect(snapshots).toMatchObject([{ tags: ["complete"] }]);
      const cut =
        'swarm-node backup - --all --key-file "$BACKUP_KEY_FILE" | true; echo ${PIPESTATUS[0]}';
      expect(await run(old, "bash", "-c", cut)).toBe("1\n");
      await expect.poll(() => old.host.docker(["volume", "ls", "-q"])).toBe("db_a\ndb_b\n");

      await swarm.crash(old);
      await fresh.node.client.swarm.init({ AdvertiseAddr: fresh.host.address });
      const said = await run(fresh, join(EXAMPLE, "restore.sh"), "--without-nodes");
      expect(said).toContain("Volume db_a: restored: on node h2\n");
      expect(await inTask(fresh, SHOW)).toBe(files);
      const sizes = await inTask(
        fresh,
        "echo 1 >/b/stop; until pidof sleep >/dev/null; do usleep 10000; done; stat -c %s /a/count /b/count",
      );
      const [ahead = 0, behind = 0] = sizes.split("\n").map(Number);
      expect([0, 1]).toContain(ahead - behind);
    });
  },
);

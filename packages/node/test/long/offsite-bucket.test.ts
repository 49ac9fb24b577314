// Off-site backups in real S3 servers, behind a proxy that injects faults.
import { spawn } from "node:child_process";
import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { createServer, type IncomingMessage, request, type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import { Readable } from "node:stream";
import { buffer } from "node:stream/consumers";
import type { Client } from "@waggle/client";
import type { OffsiteAttempt } from "@waggle/swarm-manager";
import { type S3Server, startS3 } from "@waggle/test-hosts";
import aws4 from "aws4";
import { afterAll, beforeAll, describe, expect, onTestFinished, test, vi } from "vitest";
import { BUCKET_BACKOFF, BUCKET_PART_BYTES } from "../../src/backups/bucket/limits.ts";
import { createOffsitePort } from "../../src/backups/bucket/offsite.ts";
import { Bucket, createKey, listBackups, readVolumeOfBackup } from "../../src/internal-backups.ts";
import { parseUnlockKey } from "../../src/internal-maintenance.ts";
import { sealBackup } from "../../src/membership/backup/backup-file.ts";

const NAME = "20270115T030000Z-series-1.backup";
const key = createKey();
const MEBIBYTE = randomBytes(2 ** 20);
const LARGE = Array.from({ length: BUCKET_PART_BYTES / MEBIBYTE.length + 1 }, () => MEBIBYTE);

/** Returns true if it has handled the request. */
type Fault = (incoming: IncomingMessage, response: ServerResponse) => boolean;

/** A manager's API with these volumes. The name of a volume says how it behaves. */
function clientWith(names: readonly string[]): Client {
  const header = { createdAtMs: 1, stateVersion: 19, usesUnlockKey: false };
  let hasFlaked = false;
  function* exportVolume(Name: string) {
    if (Name === "refused") throw new Error("the disk is full");
    yield { Name, Consistent: true };
    yield* Name === "large" ? LARGE : [Buffer.from(Name)];
    if (Name === "torn") throw new Error("EIO");
    if (Name !== "flaky" || hasFlaked) return;
    hasFlaked = true;
    throw new Error("EIO");
  }
  const volumes = names.map((Name) => ({
    Name,
    Group: Name,
    Copies: [],
    Services: [],
    Node: { ID: "n", State: Name === "down" ? "down" : "active" },
  }));
  return {
    swarm: {
      inspect: () => ({ ID: "swarm" }),
      backup: () => sealBackup(header, parseUnlockKey(key), Readable.from([Buffer.from("state")])),
    },
    volumes: {
      list: () => volumes,
      async *exportTogether([name]: [string]) {
        for (const part of exportVolume(name)) yield await Promise.resolve(part);
      },
    },
    services: { list: () => [] },
    close: vi.fn(),
  } as unknown as Client;
}

/** A backoff ends at once, and a deadline only when the test says so. */
function createClock() {
  const deadlines = new Set<() => void>();
  return {
    now: Date.now,
    setTimer: (delayMs: number, call: () => void) => {
      if (delayMs <= BUCKET_BACKOFF.maxMs) setImmediate(call);
      else deadlines.add(call);
      return () => void deadlines.delete(call);
    },
    expire: () => [...deadlines].forEach((call) => call()),
  };
}

async function connect(server: S3Server, volumes = ["rows"]) {
  const faults: Fault[] = [];
  const proxy = createServer((incoming, response) => {
    if (faults.some((fault) => fault(incoming, response))) return;
    const { method, headers, url } = incoming;
    const forwarded = request(`${server.endpoint}${url}`, { method, headers }, (answer) =>
      answer.pipe(response.writeHead(answer.statusCode!, answer.headers)),
    );
    incoming.pipe(forwarded).on("error", () => response.destroy());
  }).listen(0, "127.0.0.1");
  await once(proxy, "listening");
  onTestFinished(() => proxy.close().closeAllConnections());
  const prefix = randomBytes(4).toString("hex");
  const endpoint = `http://127.0.0.1:${(proxy.address() as AddressInfo).port}`;
  const access = { ...server, endpoint, url: `s3://bucket/${prefix}`, region: "us-east-1" };
  const [clock, { signal }] = [createClock(), new AbortController()];
  const settings = { bucket: access, key, cron: "", timeZone: "", keep: 1, exclude: [], asIs: [] };
  const port = createOffsitePort(clock, () => clientWith(volumes));
  const bucket = new Bucket({ access, clock, signal });
  const attempt = {
    settings,
    name: NAME,
    signal,
    earlierVolumes: [],
    onUpload: vi.fn(),
    onUploaded: vi.fn(),
    onProgress: vi.fn(),
  };
  return {
    faults,
    clock,
    bucket,
    probe: (change = {}) => port.probe({ ...settings, bucket: { ...access, ...change } }, signal),
    backUp: (change: Partial<OffsiteAttempt> = {}) => port.backUp({ ...attempt, ...change }),
    remove: (uploadId?: string) => port.remove(access, { name: NAME, uploadId }, signal),
    objects: () => Readable.from(bucket.list()).toArray(),
    hasUploads: async () => (await server.get("bucket?uploads=")).includes(prefix),
    volume: async (name: string) =>
      buffer((await readVolumeOfBackup(bucket.read(NAME), key, name)).archive),
  };
}

function onRequest(
  pattern: RegExp,
  answer: (response: ServerResponse) => void,
  times = Infinity,
): Fault {
  return (incoming, response) => {
    if (!pattern.test(`${incoming.method} ${incoming.url}`) || times-- <= 0) return false;
    incoming.resume().on("end", () => answer(response));
    return true;
  };
}

const refuse = (status: number, code: string) => (response: ServerResponse) =>
  void response.writeHead(status).end(`<Error><Code>${code}</Code></Error>`);

for (const program of ["rclone", "weed"] as const) {
  describe(program, { tags: [program, "curl"] }, () => {
    let server: S3Server;
    beforeAll(async () => {
      server = await startS3(program);
    });
    afterAll(() => server.stop());

    test("the probe leaves nothing, and explains refusals", async () => {
      const { probe, objects, hasUploads, faults } = await connect(server);
      await probe();
      expect([await objects(), await hasUploads()]).toEqual([[], false]);
      await expect(probe({ secretAccessKey: "wrong" })).rejects.toThrow("Check the credentials");
      await expect(probe({ url: "s3://misspelt" })).rejects.toThrow("Create the bucket");
      await expect(probe({ url: "s3://bucket/../other" })).rejects.toThrow("s3://BUCKET/PREFIX");
      faults.push(onRequest(/^DELETE/, refuse(403, "AccessDenied")));
      await probe();
      expect([await objects(), await hasUploads()]).toMatchObject([[{ bytes: 21 }], false]);
      faults.push(onRequest(/^GET/, (response) => response.end("<html>Welcome</html>")));
      await expect(probe()).rejects.toThrow("not that of an S3 service");
    });

    test("a backup of several parts survives stalls and temporary errors", async () => {
      const { backUp, bucket, faults, clock, volume, remove, objects } = await connect(server, [
        "large",
      ]);
      faults.push(
        onRequest(/partNumber=1/, refuse(503, "SlowDown"), 1),
        onRequest(/partNumber=2/, clock.expire, 1),
        onRequest(/^POST .*uploadId/, refuse(200, "InternalError"), 1),
      );
      const { bytes } = await backUp();
      expect(await listBackups(bucket)).toEqual([
        { Name: NAME, Time: "2027-01-15T03:00:00Z", Bytes: bytes, Status: "complete" },
      ]);
      expect((await volume("large")).equals(Buffer.concat(LARGE))).toBe(true);
      await remove();
      await remove();
      expect(await objects()).toEqual([]);
    });

    test("a download resumes after a stall", async () => {
      const { bucket, faults, clock } = await connect(server);
      await bucket.put("text", Buffer.from("abcdef"));
      faults.push(onRequest(/^GET/, (response) => response.write("a"), 1));
      const download = bucket.read("text");
      expect(String((await download.next()).value)).toBe("a");
      setImmediate(clock.expire);
      expect(String(await buffer(download))).toBe("bcdef");
    });

    test("unreadable volumes make the backup partial, and the others are saved", async () => {
      const { backUp, bucket, volume, hasUploads } = await connect(server, [
        "down",
        "refused",
        "flaky",
        "torn",
        "rows",
      ]);
      expect(await backUp()).toMatchObject({
        isPartial: true,
        omissions: [
          "volume down: its node n is down",
          "volume refused: the disk is full",
          "volume torn: EIO",
        ],
      });
      expect(await listBackups(bucket)).toMatchObject([{ Status: "partial" }]);
      expect(String(await volume("rows"))).toBe("rows");
      await expect(volume("torn")).rejects.toThrow("It has these volumes: flaky, rows.");
      expect(await hasUploads()).toBe(false);
    });

    test("a backup that twice reads back differently does not count", async () => {
      const { backUp, bucket, faults, remove } = await connect(server);
      await backUp();
      const earlier = await buffer(bucket.read(NAME));
      await remove();
      for (const wrong of [earlier, earlier.subarray(0, -1)]) {
        faults.push(onRequest(/^GET .*backup$/, (response) => response.end(wrong), 2));
        await expect(backUp()).rejects.toThrow("returned other data");
        expect(await listBackups(bucket)).toMatchObject([{ Status: "unchecked" }]);
      }
      faults.push(onRequest(/^GET .*backup$/, (response) => response.end(earlier), 1));
      await backUp();
      expect(await listBackups(bucket)).toMatchObject([{ Status: "complete" }]);
    });

    test("a full bucket, a cancellation and a lost leader leave no parts", async () => {
      const { backUp, bucket, faults, hasUploads, remove } = await connect(server, ["large"]);
      const cancel = new AbortController();
      faults.push(onRequest(/partNumber=2/, refuse(507, "StorageFull"), 1));
      await expect(backUp()).rejects.toThrow("The bucket may be full");
      faults.push(onRequest(/partNumber=1/, () => cancel.abort()));
      await expect(backUp({ signal: cancel.signal })).rejects.toThrow("aborted");
      expect(await hasUploads()).toBe(false);
      const uploadId = await bucket.createUpload(NAME);
      expect(await hasUploads()).toBe(true);
      await remove(uploadId);
      await remove(uploadId);
      expect(await hasUploads()).toBe(false);
    });

    test("a list follows the server's pages, and ignores other objects", async () => {
      const { bucket, faults } = await connect(server);
      const names = [5, 4, 3, 2, 1].map((number) => NAME.replace("-1.", `-${number}.`));
      for (const name of [...names, "notes.txt", `other/${NAME}`]) {
        await bucket.put(name, Buffer.from("x"));
      }
      let pages = 0;
      faults.push((incoming) => {
        pages++;
        incoming.url = `${incoming.url}&max-keys=2`;
        const asked = {
          service: "s3",
          region: "us-east-1",
          host: incoming.headers.host!,
          path: incoming.url,
        };
        incoming.headers = aws4.sign(asked, server).headers as IncomingMessage["headers"];
        return false;
      });
      expect((await listBackups(bucket)).map(({ Name }) => Name)).toEqual(names);
      expect(pages).toBeGreaterThanOrEqual(3);
    });
  });
}

test("an abandoned download does not keep a command running", async () => {
  const server = createServer((_, response) => void response.write("x")).listen(0, "127.0.0.1");
  await once(server, "listening");
  onTestFinished(() => server.close().closeAllConnections());
  const endpoint = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const access = { url: "s3://b", endpoint, region: "r", accessKeyId: "i", secretAccessKey: "s" };
  const program = `import { Bucket, systemClock as clock } from "@waggle/node/internal/backups";
    await new Bucket({ access: ${JSON.stringify(access)}, clock }).read("name").next();`;
  const conditions = "typescript" in process.features ? ["--conditions=@waggle/source"] : [];
  const child = spawn(process.execPath, [...conditions, "--input-type=module", "-e", program], {
    cwd: new URL(".", import.meta.url),
    stdio: "inherit",
  });
  onTestFinished(() => void child.kill());
  expect(await once(child, "exit")).toEqual([0, null]);
});

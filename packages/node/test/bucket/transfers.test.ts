import { randomBytes } from "node:crypto";
import type { ServerResponse } from "node:http";
import { Readable } from "node:stream";
import { buffer } from "node:stream/consumers";
import { describe, expect, test } from "vitest";
import type { Bucket } from "../../src/backups/bucket/bucket.ts";
import { BUCKET_PATIENCE_MS, BUCKET_PROGRESS_BYTES } from "../../src/backups/bucket/limits.ts";
import { refuse, scriptedBucket, storage } from "./scripted.ts";

const TEN_MINUTES_MS = 600_000;
const TEXT = Buffer.from("abcdef");

const list = (bucket: Bucket) => Readable.from(bucket.list()).toArray();
const page = (status: number) => (response: ServerResponse) =>
  response.writeHead(status, { "content-type": "text/html" }).end("<html>Sorry</html>");
/** Sends the start of a body, and closes the connection. */
const cut = (response: ServerResponse, start: Buffer | string) =>
  void response.write(start, () => response.socket?.end());

describe("an outage", () => {
  const outages: Record<string, (response: ServerResponse, expire: () => void) => unknown> = {
    "503": (response) => refuse(response, 503, "SlowDown"),
    "a proxy's 522": page(522),
    "a proxy's 404": page(404),
    "a proxy's notice with 200": page(200),
    resets: (response) => void response.socket?.resetAndDestroy(),
    "cut responses": (response) => cut(response.setHeader("content-length", TEXT.length), ""),
    silence: (_, expire) => expire(),
  };

  test.each(Object.entries(outages))("of ten minutes at each request: %s", async (_, fail) => {
    const serve = storage();
    let endMs = 0;
    const { bucket, clock, lines } = await scriptedBucket((request, response) => {
      if (clock.now() < endMs) {
        clock.skip(20_000);
        return fail(response, clock.expire);
      }
      endMs = clock.now() + TEN_MINUTES_MS;
      return serve(request, response);
    });
    await list(bucket);
    await bucket.upload("one", await bucket.createUpload("one"), [TEXT]);
    await bucket.put("two", TEXT);
    expect(await buffer(bucket.read("one"))).toEqual(TEXT);
    expect(await list(bucket)).toMatchObject([{ name: "one" }, { name: "two" }]);
    expect(clock.now()).toBeGreaterThanOrEqual(6 * TEN_MINUTES_MS);
    expect(lines[0]).toMatch(/^waiting up to 1[45] min for the bucket: cannot upload one: /);
  });

  test("that lasts ends the transfer with its cause, and a deletion much sooner", async () => {
    const { bucket, clock } = await scriptedBucket((_, response) => page(502)(response));
    await expect(bucket.delete("one")).rejects.toThrow("status 502");
    await expect(bucket.abortUpload("one", "1")).rejects.toThrow("status 502");
    expect(clock.now()).toBeLessThan(20_000);
    await expect(list(bucket)).rejects.toThrow("status 502");
    expect(clock.now()).toBeGreaterThan(BUCKET_PATIENCE_MS);
  });

  test("can be interrupted", async () => {
    const cancel = new AbortController();
    const { bucket, requests } = await scriptedBucket((_, response) => page(503)(response), {
      signal: cancel.signal,
      clock: { now: () => 0, setTimer: () => () => undefined },
      onRetry: () => setImmediate(() => cancel.abort()),
    });
    await expect(list(bucket)).rejects.toThrow("aborted");
    expect(requests).toHaveLength(1);
  });

  test.each([
    ["soon if it never responds", undefined, false],
    ["not during its 503", page(503), true],
  ])("a doubted endpoint is given up %s", async (_, respond, isPatient) => {
    const { bucket, clock } = await scriptedBucket(
      (request, response) => (respond ? respond(response) : request.socket.destroy()),
      { doubtsEndpoint: true },
    );
    await expect(list(bucket)).rejects.toThrow("Check the endpoint");
    expect(clock.now() > TEN_MINUTES_MS).toBe(isPatient);
  });
});

describe("a download", () => {
  const data = randomBytes(4 * BUCKET_PROGRESS_BYTES);
  const startOf = (range = "") => Number(/\d+/.exec(range) ?? 0);

  test("continues after each of several long outages, and after short ranges", async () => {
    let endMs = 0;
    const { bucket, clock } = await scriptedBucket(({ headers }, response) => {
      clock.skip(60_000);
      if (clock.now() < endMs) return page(503)(response);
      endMs = clock.now() + TEN_MINUTES_MS;
      const start = startOf(headers.range);
      const end = start + BUCKET_PROGRESS_BYTES;
      response.writeHead(206, { "content-range": `bytes ${start}-${end - 1}/${data.length}` });
      return response.end(data.subarray(start, end));
    });
    expect((await buffer(bucket.read("one"))).equals(data)).toBe(true);
  });

  test("skips what a server that ignores ranges repeats", async () => {
    let sent = 0;
    const { bucket } = await scriptedBucket((_, response) => {
      // The response states no length, and looks complete.
      response.writeHead(200).end(data.subarray(0, (sent += 100_000)));
    });
    expect((await buffer(bucket.read("one", { bytes: data.length }))).equals(data)).toBe(true);
  });

  test.each([
    ["repeats the same bytes", () => 0],
    ["adds one byte each time", startOf],
  ])("ends if the server %s", async (_, start) => {
    const { bucket, clock } = await scriptedBucket(({ headers }, response) => {
      clock.skip(60_000);
      const range = `bytes ${start(headers.range)}-${data.length - 1}/${data.length}`;
      cut(response.writeHead(206, { "content-range": range }), "a");
    });
    await expect(buffer(bucket.read("one"))).rejects.toThrow("cannot read one");
  });

  test("never joins two objects", async () => {
    let version = 0;
    const { bucket } = await scriptedBucket((_, response) =>
      cut(response.setHeader("etag", ++version), "a"),
    );
    await expect(buffer(bucket.read("one"))).rejects.toThrow("replaced during the download");
  });
});

describe("the completion of an upload", () => {
  test("survives a lost response, also if the object appears only later", async () => {
    const objects = new Map<string, Buffer>();
    const serve = storage(objects);
    let completions = 0;
    const { bucket } = await scriptedBucket((request, response) => {
      if (request.method !== "POST") return serve(request, response);
      if (++completions === 1) return request.socket.destroy();
      if (completions === 4) objects.set("/b/prod/one", TEXT);
      return refuse(response, 404, "NoSuchUpload");
    });
    await bucket.upload("one", "1", [TEXT]);
    expect(completions).toBe(4);
  });

  test("fails at once if the upload was aborted", async () => {
    const serve = storage();
    const { bucket, lines } = await scriptedBucket((request, response) =>
      request.method === "POST" ? refuse(response, 404, "NoSuchUpload") : serve(request, response),
    );
    await expect(bucket.upload("one", "1", [TEXT])).rejects.toThrow("NoSuchUpload");
    expect(lines).toEqual([]);
  });
});

test.each([
  [403, "InvalidObjectState", "", "The object is archived"],
  [403, "AccessDenied", "Cannot download file, download bandwidth cap exceeded", "account's cap"],
  [403, "AccessDenied", "", "may list, read and write."],
  [413, "", "", "its proxy"],
  [404, "", "", "Check the endpoint"],
  [507, "XMinioStorageFull", "", "may be full"],
])("the refusal %i %s %s is final, and gets advice", async (status, code, message, advice) => {
  const { bucket, requests } = await scriptedBucket((_, response) =>
    refuse(response, status, code, message),
  );
  await expect(buffer(bucket.read("one"))).rejects.toThrow(advice);
  expect(requests).toHaveLength(1);
});

test("after a write has failed, the server gets time to say why", async () => {
  let pauses = 0;
  const setTimer = (delayMs: number, call: () => void) => {
    // Only the backoff ends, and not the pause that follows it.
    if (delayMs === 1_000 && ++pauses === 1) setImmediate(call);
    return () => undefined;
  };
  const { bucket, requests } = await scriptedBucket(
    (request, response) => {
      if (requests.length === 1) return void request.socket.resetAndDestroy();
      response.on("finish", () => request.socket.destroy());
      refuse(response, 403, "QuotaExceeded");
    },
    { clock: { now: () => 0, setTimer } },
  );
  await expect(bucket.upload("one", "1", [Buffer.alloc(2 ** 23)])).rejects.toThrow("may be full");
  expect(requests).toHaveLength(2);
});

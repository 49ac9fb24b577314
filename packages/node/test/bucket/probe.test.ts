import { expect, test } from "vitest";
import { probeBucket, readTraits } from "../../src/backups/bucket/probe.ts";
import { type Handler, refuse, scriptedBucket, storage, tag } from "./scripted.ts";

/** Answers the queries in `answers` with their XML or their status, and stores objects. */
function configured(answers: Record<string, string | number>, serve = storage()): Handler {
  return (request, response) => {
    const answer = answers[/\?([\w-]+)=/.exec(request.url!)?.[1] ?? ""];
    if (answer === undefined) return serve(request, response);
    if (typeof answer === "string") return response.end(answer);
    return refuse(response, answer, answer === 501 ? "NotImplemented" : "AccessDenied");
  };
}

test.each([
  ["nothing", /^$/, true, 0],
  ["deletions", /^DELETE [^?]*$/, false, 1],
  ["aborts", /^DELETE .*uploadId/, false, 0],
])("the probe passes if the bucket denies %s", async (_, denied, canDelete, left) => {
  const objects = new Map<string, Buffer>();
  const serve = storage(objects);
  const { bucket } = await scriptedBucket((request, response) =>
    denied.test(`${request.method} ${request.url}`)
      ? refuse(response, 403, "AccessDenied")
      : serve(request, response),
  );
  expect(await probeBucket(bucket)).toEqual({ canDelete });
  expect(objects.size).toBe(left);
});

test("in an outage, the probe names the cause in time, and the traits are unknown", async () => {
  const { bucket, clock } = await scriptedBucket((_, response) =>
    refuse(response, 503, "SlowDown"),
  );
  await expect(probeBucket(bucket)).rejects.toThrow("SlowDown");
  expect(clock.now()).toBeLessThan(10_000);
  expect(await readTraits(bucket)).toEqual({});
});

test("the configuration tells of versions and Object Lock", async () => {
  const retention = tag("Rule", tag("DefaultRetention", tag("Years", 1)));
  const { bucket, requests } = await scriptedBucket(
    configured({
      versioning: tag("VersioningConfiguration", tag("Status", "Enabled")),
      "object-lock": tag("ObjectLockConfiguration", retention),
      lifecycle: tag("Error", tag("Code", "NoSuchLifecycleConfiguration")),
    }),
  );
  const traits = { keepsVersions: true, lockDays: 365, expiresVersions: false };
  expect(await readTraits(bucket)).toEqual(traits);
  expect(requests.filter((line) => !line.startsWith("GET"))).toEqual([]);
});

test.each([
  [403, true],
  [501, false],
])("without the configuration, a version's id tells (%i)", async (versions, keepsVersions) => {
  const serve = configured({ versioning: 403, lifecycle: 403, "object-lock": 403, versions });
  const { bucket } = await scriptedBucket((request, response) =>
    serve(request, response.setHeader("x-amz-version-id", "1")),
  );
  expect(await probeBucket(bucket)).toEqual({ canDelete: true, keepsVersions });
});

const ENABLED = tag("Status", "Enabled");
const expiration = (more = "") =>
  tag("NoncurrentVersionExpiration", tag("NoncurrentDays", 7), more);
const filtered = (filter: string) => ENABLED + expiration() + tag("Filter", filter);

test.each([
  [filtered(""), true],
  [filtered(tag("Prefix", "prod/")), true],
  [filtered(tag("And", tag("Prefix", "pro"), tag("ObjectSizeGreaterThan", 0))), true],
  [filtered(tag("Prefix", "logs/")), false],
  [filtered(tag("Tag", tag("Key", "old"))), false],
  [ENABLED + expiration() + tag("Prefix", "logs/"), false],
  [ENABLED + expiration(tag("NewerNoncurrentVersions", 1)), false],
  [ENABLED + tag("Expiration", tag("Days", 7)), false],
  [tag("Status", "Disabled") + expiration(), false],
])("only some lifecycle rules remove deleted backups (%#)", async (rule, expiresVersions) => {
  const lifecycle = tag("LifecycleConfiguration", tag("Rule", rule));
  const { bucket } = await scriptedBucket(configured({ lifecycle }));
  expect(await readTraits(bucket)).toEqual({ expiresVersions });
});

import { Readable } from "node:stream";
import { describe, expect, it } from "vitest";
import { createClient, isClientError } from "../src/index.ts";
import { connectTo } from "./memory-node.ts";

describe("requests over a stream", () => {
  it("leaves no timer behind", async () => {
    const { client, clock } = connectTo(() => ({ Name: "a" }));
    expect(await client.info()).toEqual({ Name: "a" });
    expect(clock.deadlines.size).toBe(0);
  });

  it.each([
    ["no answer", undefined],
    ["half of an answer", "{"],
  ])("fails at the deadline after %s", async (_what, part) => {
    const { client, clock } = connectTo((_request, response) => {
      if (part !== undefined) response.write(part);
      setImmediate(() => clock.deadlines.forEach((expire) => expire()));
    });
    await expect(client.swarm.leave({ timeoutMs: 2_000 })).rejects.toMatchObject({
      code: "timeout",
      message: "the node did not answer within 2 s. It may still carry out the request.",
    });
  });

  it("has a deadline for each part of a backup", async () => {
    const { client, clock } = connectTo((_request, response) => void response.write("part"));
    const parts = client.swarm.backup()[Symbol.asyncIterator]();
    await parts.next();
    expect(clock.deadlines.size).toBe(0);
    const next = parts.next();
    await expect.poll(() => clock.deadlines.size).toBe(1);
    clock.deadlines.forEach((expire) => expire());
    await expect(next).rejects.toMatchObject({ code: "timeout" });
  });

  it("starts the deadline of an upload again with each chunk", async () => {
    const { client, clock } = connectTo(() => ({}));
    const deadlines = new Set<() => void>();
    async function* content(): AsyncGenerator<Uint8Array> {
      for (const part of "abc") {
        expect(clock.deadlines.size).toBe(1);
        for (const deadline of clock.deadlines) deadlines.add(deadline);
        yield await Promise.resolve(Buffer.from(part));
      }
    }
    await client.artifacts.upload({ digest: "sha256:0", size: 3, content: content() });
    expect([deadlines.size, clock.deadlines.size]).toEqual([3, 0]);
  });

  it("says that an invalid request was not sent", async () => {
    const { client } = connectTo(() => ({}));
    await expect(client.swarm.restore(Readable.from([]), { key: "key\n" })).rejects.toMatchObject({
      code: "refused",
      message: expect.stringMatching(
        /^the request is invalid .*x-backup-key.* Nothing changed/,
      ) as string,
    });
  });

  it("adds parameters to those in the path", async () => {
    const { client, requests } = connectTo(() => ({}));
    await client.request("GET", "/tasks?limit=1", { query: { after: "a" } });
    expect(requests[0]?.query).toEqual({ limit: "1", after: "a" });
  });

  it("reports a failed connect as unreachable", async () => {
    const cause = new Error("down");
    const error = await createClient({ connect: () => Promise.reject(cause) })
      .info()
      .catch((thrown: unknown) => thrown);
    expect(isClientError(error)).toBe(true);
    expect(error).toMatchObject({ code: "unreachable", cause });
  });

  it("has a deadline for connecting", async () => {
    const client = createClient({ connect: () => new Promise(() => undefined), timeoutMs: 1 });
    await expect(client.info()).rejects.toMatchObject({ code: "timeout" });
  });

  it("encodes names and filters", async () => {
    const { client, requests } = connectTo(() => []);
    await client.nodes.remove("a/b?", { force: true });
    await client.services.list({ status: true, filters: { name: "a&b", label: ["x", "y"] } });
    expect(requests).toMatchObject([
      { method: "DELETE", path: "/nodes/a%2Fb%3F", query: { force: "true" } },
      { query: { status: "true", filters: '{"name":["a&b"],"label":["x","y"]}' } },
    ]);
  });

  it("does not take the list of networks for one without a name", async () => {
    await expect(connectTo(() => []).client.networks.inspect("")).rejects.toMatchObject({
      code: "refused",
    });
  });

  it("sends the key of a backup in a header", async () => {
    const { client, requests } = connectTo(() => ({}));
    await client.swarm.restore(Readable.from([Buffer.from("file")]), { key: "k", dryRun: true });
    expect(requests).toMatchObject([{ body: "file", headers: { "x-backup-key": "k" } }]);
    expect(requests[0]!.query).toEqual({ dryRun: "true" });
  });
});

describe("updates", () => {
  /** Somebody else changes the service before each of the first `conflicts` writes. */
  function setup(conflicts: number, specAt: (version: number) => object) {
    let version = 1;
    return connectTo(({ method }, response) => {
      if (method === "GET") return { ID: "id", Version: { Index: version }, Spec: specAt(version) };
      if (version++ > conflicts) return { Warnings: null };
      response.statusCode = 500;
      return { message: "rpc error: code = Unknown desc = update out of sequence" };
    });
  }
  const labelled = (version: number) => ({
    Name: "web",
    Labels: { version },
    Mode: { Replicated: {} },
  });

  it("applies the change again to the newer spec after a conflict", async () => {
    const { client, requests } = setup(1, labelled);
    expect(await client.services.scale("web", 3)).toEqual({ ID: "id", Warnings: [] });
    expect(requests.map(({ path, query }) => `${path} ${query["version"] ?? ""}`)).toEqual([
      "/services/web ",
      "/services/id/update 1",
      "/services/id ",
      "/services/id/update 2",
    ]);
    expect(JSON.parse(requests[3]!.body)).toEqual({
      ...labelled(2),
      Mode: { Replicated: { Replicas: 3 } },
    });
  });

  it("gives up after ten conflicts", async () => {
    const { client, requests } = setup(Infinity, labelled);
    await expect(client.services.scale("web", 3)).rejects.toMatchObject({ code: "conflict" });
    expect(requests).toHaveLength(20);
  });

  it("repeats a rollback only if the spec is still the same", async () => {
    await setup(1, () => labelled(1)).client.services.rollback("web");
    const { client, requests } = setup(1, labelled);
    await expect(client.services.rollback("web")).rejects.toMatchObject({ code: "conflict" });
    expect(requests.filter(({ method }) => method === "POST")).toHaveLength(1);
  });

  it("refuses to scale a global service", async () => {
    const { client } = setup(0, () => ({ Name: "web", Mode: { Global: {} } }));
    await expect(client.services.scale("web", 3)).rejects.toThrow("cannot be scaled");
  });
});

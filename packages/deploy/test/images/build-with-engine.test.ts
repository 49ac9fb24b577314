import { Readable } from "node:stream";
import type { Client } from "@waggle/client";
import { expect, test } from "vitest";
import { buildWithEngine } from "../../src/images/build-with-engine.ts";
import { baseImageOf, imagesOf, withBaseImage } from "../../src/images/dockerfile-images.ts";
import type { ImageShipContext } from "../../src/images/engines.ts";
import { folderWith } from "../shipping.ts";

const account = { auth: btoa("ada:secret") };
const CONFIG = {
  auths: { "a.test": account, "b.test": account, "https://index.docker.io/v1/": account },
  proxies: {
    default: { httpProxy: "http://all.test", noProxy: "near.test" },
    "unix:///own": { httpsProxy: "http://own.test" },
  },
};
const TAGS: Record<string, string[]> = { base: ["box:1"], stage: [], last: ["web:latest"] };

/** Builds on an Engine that answers with these lines. Without a host, it is that of a manager. */
async function build(dockerfile_inline: string, host?: string, lines: object[] = []) {
  const context = await folderWith({ "config.json": JSON.stringify(CONFIG) });
  const calls: string[] = [];
  const sent = { logins: [] as string[], args: {} };
  const stream: Client["stream"] = (_method, path, { headers = {} } = {}) => {
    const query = new URLSearchParams(path.replace(/.*\?/, ""));
    const logins = Buffer.from(headers["x-registry-config"]!, "base64url").toString();
    sent.logins = Object.keys(JSON.parse(logins) as object);
    sent.args = JSON.parse(query.get("buildargs")!) as object;
    return Readable.from(lines.map((line) => Buffer.from(`${JSON.stringify(line)}\n`)));
  };
  const request: Client["request"] = (method, path, options) => {
    const id = path.split("/")[2]!.replace("sha256:", "");
    if (method === "POST") calls.push(Object.values(options!.query!).join(":"));
    return Promise.resolve({ Id: `sha256:${id}`, RepoTags: TAGS[id] ?? null });
  };
  const api = { stream, request } as Client;
  await buildWithEngine(
    { env: { DOCKER_CONFIG: context } } as unknown as ImageShipContext,
    { api, platform: "linux/amd64", mayShareLoopback: false, ...(host && { host }) },
    {
      build: { context, dockerfile_inline, args: { no_proxy: "mine" } },
      tags: ["web"],
      platform: undefined,
      onOutput: () => undefined,
    },
  ).catch(() => undefined);
  return { ...sent, calls };
}

test("the images of a Dockerfile include those behind arguments, copies and mounts, but no stages", () => {
  const dockerfile = [
    "# syntax=a.test/frontend",
    'ARG ACCOUNT REGION="eu"',
    "ARG HOST=${ACCOUNT}.$REGION.test",
    "FROM --platform=$BUILDPLATFORM \\",
    "  # FROM comment.test/no",
    "  $HOST/base:${TAG:-1} AS Tools",
    "ARG HOST=inner.test",
    "COPY --chown=1 --from=b.test/tool /a /a",
    "from tools",
    "RUN --mount=type=bind,from=c.test/data,target=/d true",
    "COPY --from=0 /a /a",
    "FROM $HOST/other",
    "FROM scratch",
  ].join("\n");
  expect(imagesOf(dockerfile, { ACCOUNT: "7" })).toEqual([
    "a.test/frontend",
    "7.eu.test/base:1",
    "b.test/tool",
    "c.test/data",
    "7.eu.test/other",
  ]);
});

test.each([
  ["FROM tool AS build\nFROM @\nCOPY --from=build / /", "db", undefined],
  ["ARG TAG=1\r\nfrom @ AS Root\r\nFROM root\r\nRUN echo FROM db:$TAG", "db:$TAG", undefined],
  ["FROM --platform=linux/amd64 \\\n  @\\\n  AS one\nFROM db-tools AS two", "db", "one"],
  ["ARG TAG=1\nFROM @", '"db:${TAG}"', undefined],
])("in %j, the base %s can be replaced", (template, word, target) => {
  const dockerfile = template.replace("@", () => word);
  expect(baseImageOf(dockerfile, {}, target)).toMatch(/^db(?::1)?$/);
  expect(withBaseImage(dockerfile, {}, target, "new")).toBe(template.replace("@", "new"));
});

test("a base whose name is split over two lines is not left as it is", () => {
  expect(() => withBaseImage("FROM d\\\nb", {}, undefined, "new")).toThrow("`FROM db` on one line");
});

test("the user's Engine gets all logins, and a manager only those of the build's images", async () => {
  const dockerfile = "ARG BASE=a.test/base\nFROM $BASE AS one\nFROM one";
  expect((await build(dockerfile, "unix:///own")).logins).toEqual(Object.keys(CONFIG.auths));
  expect((await build(dockerfile)).logins).toEqual(["a.test"]);
});

test("a build gets the proxies for its Engine, unless the project sets that argument", async () => {
  expect((await build("FROM scratch", "unix:///own")).args).toEqual({
    HTTPS_PROXY: "http://own.test",
    https_proxy: "http://own.test",
    no_proxy: "mine",
  });
  const { args } = await build("FROM scratch");
  expect(args).toMatchObject({ http_proxy: "http://all.test", no_proxy: "mine" });
});

test("on a manager, each stage and the last step of a failed build get a name that the node removes", async () => {
  const stages = Object.keys(TAGS).map((id) => ({ aux: { ID: `sha256:${id}` } }));
  const failing = [{ stream: " ---> 0123456789ab\n" }, { error: "exit 1" }];
  const named = (...ids: string[]) => ids.map((id) => `waggle.invalid/built/web:${id}`);
  expect((await build("FROM scratch", undefined, stages)).calls).toEqual(named("stage", "last"));
  expect((await build("FROM scratch", undefined, failing)).calls).toEqual(named("0123456789ab"));
  expect((await build("FROM scratch", "unix:///own", stages)).calls).toEqual([]);
});

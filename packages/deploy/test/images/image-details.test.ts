import { type Client, ClientError, type HazardJson, type TaskSpecJson } from "@waggle/client";
import { expect, test } from "vitest";
import type { ImageShipContext } from "../../src/images/engines.ts";
import { ImageDetails } from "../../src/images/image-details.ts";
import { createManager, digestOf } from "../shipping.ts";

const digest = digestOf(Buffer.from("original"));
const Image = `a.test/web:1@${digest}`;
const ImageCopy = { Image, Digest: digestOf(Buffer.from("copy")), Architecture: "arm64" };
const linux = (...all: string[]) => all.map((Architecture) => ({ OS: "linux", Architecture }));
const task = (Platforms?: ReturnType<typeof linux>): TaskSpecJson => ({
  ContainerSpec: { Image },
  Placement: { Platforms },
});
const refusal = (status: number) => new ClientError("refused", "refused", { status });

/** `answers` has the results of the anonymous question to the registry, and of the copy. */
function setup(running: Record<string, TaskSpecJson>, answers: object[] = [], dryRun = false) {
  const events: string[] = [];
  const request: Client["request"] = () => {
    const answer = answers.shift();
    return answer instanceof Error ? Promise.reject(answer) : Promise.resolve(answer);
  };
  const { client } = createManager(request);
  const shipment = {
    client,
    dryRun,
    signal: new AbortController().signal,
    builders: {
      manager: () => Promise.resolve({}),
      platforms: () => Promise.resolve(["linux/amd64"]),
    },
    emit: ({ type }: { type: string }) => events.push(type),
    requireAccepted: ([hazard]: HazardJson[]) => Promise.resolve(events.push(hazard!.Code)),
    notify: (_: string, message: string) => events.push(message),
  } as unknown as ImageShipContext;
  const images = new ImageDetails(new Map(Object.entries(running)));
  images.logins.set(Image, "login");
  const copy = async () => {
    await images.settleLogins(shipment);
    return images.complete("web", task()).ContainerSpec.ImageCopy;
  };
  const platforms = (given = task()) => images.complete("web", given).Placement?.Platforms;
  return { client, images, events, copy, platforms };
}

test("a service gets the platforms of its image, unless the project names one", () => {
  const { images, platforms } = setup({});
  const attestation = { OS: "unknown", Architecture: "unknown" };
  images.platforms.set(Image, [...linux("amd64", "arm", "arm"), attestation]);
  expect(platforms()).toEqual(linux("amd64", ""));
  expect(platforms(task(linux("s390x")))).toEqual(linux("s390x"));
});

test("an unchanged image keeps its platforms while they are unknown, and gets none if it has none", () => {
  const running = { other: task(linux("arm64")), web: task(linux("amd64")) };
  expect(setup(running).platforms()).toEqual(linux("amd64"));
  const { images, platforms } = setup({ web: task() });
  images.platforms.set(Image, linux("amd64"));
  expect(platforms()).toBeUndefined();
});

test("only an image that needs the login is copied, and not in a dry run", async () => {
  expect(await setup({}, [refusal(401), ImageCopy]).copy()).toEqual(ImageCopy);
  expect(await setup({}, [{ Descriptor: { digest } }, ImageCopy]).copy()).toBeUndefined();
  expect(await setup({}, [refusal(401), ImageCopy], true).copy()).toBeUndefined();
});

test.each([false, true])("only a public image loses its login (dry run: %s)", async (dryRun) => {
  const logins = [];
  for (const answer of [{ Descriptor: { digest } }, refusal(401), refusal(500)]) {
    const { images, copy } = setup({}, [answer, ImageCopy], dryRun);
    await copy();
    logins.push(images.logins.get(Image));
  }
  expect(logins).toEqual([btoa("{}"), "login", "login"]);
});

test("a copy is made again only if the managers have lost it", async () => {
  const running = { web: { ContainerSpec: { Image, ImageCopy } } };
  const { client, copy, events } = setup(running, [ImageCopy]);
  expect([await copy(), events]).toEqual([ImageCopy, ["copying"]]);
  client.artifacts.has = () => Promise.resolve(true);
  expect([await copy(), events]).toEqual([ImageCopy, ["copying"]]);
});

test("a failed copy is a hazard, and a notice names the nodes that cannot run a copy", async () => {
  const failed = setup({}, [refusal(401), refusal(404)]);
  expect(await failed.copy()).toBeUndefined();
  expect(failed.events.at(-1)).toBe("no-image-copy");
  const { images, copy, events } = setup({}, [refusal(401), ImageCopy]);
  images.platforms.set(Image, linux("amd64", "arm64", "s390x"));
  await copy();
  expect(events.at(-1)).toContain("is for arm64. Nodes with linux/amd64 pull");
});

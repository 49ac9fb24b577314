import { expect, it } from "vitest";
import { connectTo, toArray } from "./memory-node.ts";

function connectToRelease(server: string, status = 200, more: object = {}) {
  return connectTo((_, response) => void response.writeHead(status, { server, ...more }).end("[]"));
}

it.each([200, 404, 503])("status %i of an old node gives the upgrade step", async (status) => {
  const { client, requests } = connectToRelease("Waggle/0.29.0 (linux)", status);
  await expect(client.volumes.list()).rejects.toMatchObject({
    code: "unsupported",
    status: 0,
    message: expect.stringMatching(
      /Waggle 0.29.0.*client. Update all machines to 0.30.0/,
    ) as string,
  });
  expect(requests).toHaveLength(1);
});

it("streams and waits end too, and a change says that it may have happened", async () => {
  const { client } = connectToRelease("Waggle/0.9.0 (linux)");
  await expect(toArray(client.events())).rejects.toMatchObject({ code: "unsupported" });
  await expect(client.services.wait("web")).rejects.toMatchObject({ code: "unsupported" });
  await expect(client.nodes.explain("a")).rejects.toMatchObject({ code: "unsupported" });
  await expect(client.nodes.remove("a")).rejects.toThrow("may have carried out the request");
});

it("an old node still shows the releases of its swarm", async () => {
  const { client, requests } = connectToRelease("Waggle/0.9.0 (linux)");
  await Promise.all([
    client.version(),
    client.info(),
    client.swarm.inspect(),
    client.nodes.list({ filters: { role: "manager" } }),
    client.nodes.inspect("a"),
    client.users.whoAmI(),
  ]);
  expect(requests).toHaveLength(6);
});

it.each([
  ["the oldest release", "Waggle/0.30.0 (linux)", {}],
  ["a later release", "Waggle/0.100.0 (linux)", {}],
  ["a node of its library", "Waggle/0.27.0 (linux)", {}],
  ["a program with its own version", "Waggle/0.1.0 (linux)", { "waggle-api": "1" }],
  ["Docker", "Docker/20.10.24 (linux)", {}],
])("%s is accepted", async (_, server, headers) => {
  expect(await connectToRelease(server, 200, headers).client.volumes.list()).toEqual([]);
});

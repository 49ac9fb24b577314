import { symlink } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { allCredentials, credentialsFor } from "../../src/images/credentials.ts";
import { folderWith } from "../shipping.ts";

const auths = (accounts: Record<string, string>): string =>
  JSON.stringify({
    auths: Object.fromEntries(
      Object.entries(accounts).map(([host, user]) => [host, { auth: btoa(`${user}:secret`) }]),
    ),
  });

test("DOCKER_AUTH_CONFIG comes before docker login, unless it is damaged or lacks the registry", async () => {
  const DOCKER_CONFIG = await folderWith({
    "config.json": auths({ "a.test": "stored", "b.test": "stored" }),
  });
  const userOf = async (image: string, DOCKER_AUTH_CONFIG: string) =>
    credentialsFor(image, { DOCKER_CONFIG, DOCKER_AUTH_CONFIG });
  const given = auths({ "a.test": "ci", "docker.io": "hub" });
  expect(await userOf("a.test/web:1", given)).toMatchObject({ username: "ci" });
  expect(await userOf("team/web", given)).toMatchObject({ username: "hub" });
  expect(await userOf("b.test/web", given)).toMatchObject({ username: "stored" });
  expect(await userOf("c.test/web", given)).toBeUndefined();
  for (const damaged of ["", "{", "null", '{"auths":null}', '{"auths":{"a.test":null}}']) {
    expect(await userOf("a.test/web", damaged)).toMatchObject({ username: "stored" });
  }
});

test("all accounts include those of the store and of the variable", async () => {
  const folder = await folderWith({
    "config.json": '{ "credsStore": "test" }',
    "docker-credential-test": `#!/bin/sh
[ "$1" = list ] && echo '{ "https://a.test": "ada" }' || echo '{ "Username": "ada", "Secret": "s" }'`,
  });
  const env = {
    DOCKER_CONFIG: folder,
    PATH: folder,
    DOCKER_AUTH_CONFIG: auths({ "b.test": "ci" }),
  };
  expect(await allCredentials(env)).toMatchObject([
    { serveraddress: "a.test", username: "ada" },
    { serveraddress: "b.test", username: "ci" },
  ]);
});

test("a missing helper has no accounts, and one that cannot start is an error", async () => {
  const folder = await folderWith({ "config.json": '{ "credsStore": "test" }' });
  const env = { DOCKER_CONFIG: folder, PATH: folder };
  expect(await allCredentials(env)).toEqual([]);
  await symlink("docker-credential-test", join(folder, "docker-credential-test"));
  await expect(allCredentials(env)).rejects.toThrow(/cannot start docker-credential-test .*ELOOP/);
});

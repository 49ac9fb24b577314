// @module-tag registry
import { describe, expect, test } from "vitest";
import { createHosts, loadTestImage, startRegistry } from "../../src/index.ts";

describe("a registry", () => {
  test("gives its images to the Engines of all hosts, if they know the password", async () => {
    await using hosts = await createHosts({ count: 2, engines: true });
    const [first, second] = [hosts.get("h1"), hosts.get("h2")];
    const registry = await startRegistry(first, { username: "reader", password: "secret" });
    const reference = `${registry.address}/app:1`;
    const id = await loadTestImage(first, { reference });
    await expect(first.docker(["push", reference])).rejects.toThrow("no basic auth credentials");
    const login = ["login", "-u", "reader", "--password-stdin", registry.address];
    await expect(second.docker(login, { input: "wrong" })).rejects.toThrow("401");
    for (const host of hosts.all) await host.docker(login, { input: "secret" });
    await first.docker(["push", reference]);
    await second.docker(["pull", reference]);
    expect(await second.docker(["inspect", "-f", "{{.Id}}", reference])).toBe(`${id}\n`);

    await registry.stop();
    await expect(second.docker(["pull", reference])).rejects.toThrow("connection refused");
    await using open = await startRegistry(first);
    await second.docker(["logout", open.address]);
    await second.docker(["pull", reference]);
  });

  test("needs a username with its password", async () => {
    await using hosts = await createHosts({ count: 1, engines: false });
    await expect(startRegistry(hosts.get("h1"), { username: "reader" })).rejects.toThrow("neither");
  });
});

import { routesOf } from "@waggle/swarm-state/internal";
import type { ServiceSpec } from "@waggle/swarm-state";
import { expect, test } from "vitest";
import { spec } from "../../explain/staged-swarm.ts";
import { port } from "../../support/network-samples.ts";
import { createPair, createSecret, HTPASSWD, routed, startServing } from "./support.ts";

const publishing = (name: string, published: number): ServiceSpec =>
  spec(1, {}, { name, endpoint: { mode: "vip", ports: [port(published, "ingress")] } });

test("routes replace a task only when it needs a network or a port", async () => {
  const swarm = await startServing();
  const steps: [ServiceSpec, tasks: number][] = [
    [routed("web"), 1],
    [routed("web", { host: "www.example.com", redirect: "example.com" }), 1],
    [routed("web", {}), 2],
    [routed("web", { host: "other.example.com", tls: "false" }, { path: "/api" }), 2],
    [routed("web", {}, { path: "/api", port: "4000" }), 3],
    [routed("web", {}), 3],
    [routed("web"), 3],
  ];
  for (const [wanted, tasks] of steps) {
    await swarm.deploy(wanted);
    await swarm.pass(6_000);
    expect(swarm.tasks()).toHaveLength(tasks);
  }
});

test("routes of different services must fit together", async () => {
  const swarm = await startServing();
  await swarm.deploy(routed("web", {}));
  await expect(swarm.deploy(routed("api", {}))).rejects.toThrow(
    "service web already has the route shop.example.com/",
  );
  await expect(swarm.deploy(routed("api", { path: "/api", tls: "false" }))).rejects.toThrow(
    "need the same tls",
  );
  await expect(swarm.deploy(routed("api", { path: "/a" }, { path: "/a/" }))).rejects.toThrow(
    "already has the route",
  );
  await swarm.deploy(routed("api", { path: "/api" }));
  expect(swarm.store.view().countBy("service", "host", "shop.example.com")).toBe(2);
});

test("a rollback restores routes, unless another service has taken them", async () => {
  const swarm = await startServing();
  await swarm.deploy(routed("web", {}));
  const id = await swarm.deploy(routed("web", { host: "new.example.com" }));
  const rollBack = () =>
    swarm.api.updateService({ ...swarm.store.view().get("service", id)!, rollback: true });
  expect(routesOf(await rollBack())).toMatchObject([{ host: "shop.example.com" }]);
  await swarm.deploy(routed("other", { host: "new.example.com" }));
  await expect(rollBack()).rejects.toThrow("service other already has the route");
});

test("a port that serves routes cannot be published", async () => {
  const swarm = await startServing();
  await swarm.deploy(routed("web", {}));
  await expect(swarm.deploy(publishing("proxy", 443))).rejects.toThrow("port 443 serves routes");
  await swarm.deploy(publishing("proxy", 8443));
  await swarm.deploy(publishing("web", 443));
});

test("a password must be a file of htpasswd, and stays while it is used", async () => {
  const swarm = await startServing();
  const withPassword = (password: string) => swarm.deploy(routed("web", { password }));
  await expect(withPassword("none")).rejects.toThrow("secret of a route not found: none");
  await createSecret(swarm, "plain", `${HTPASSWD}bob:s3cret`);
  await expect(withPassword("plain")).rejects.toThrow(
    /secret plain: line 2 is not NAME:HASH(?!.*s3cret)/,
  );
  const id = await createSecret(swarm, "users", `\uFEFF# Staff\r\n${HTPASSWD}`);
  await withPassword("users");
  await expect(swarm.api.removeSecret({ id })).rejects.toThrow(
    "in use by the following service: web",
  );
});

test("an own certificate must fit its key and name", { tags: ["openssl"] }, async () => {
  const swarm = await startServing();
  const { keys } = await createPair(swarm, "all", "*.example.com");
  await createPair(swarm, "other", "other.org");
  for (const [change, problem] of [
    [{ certificate: "all.key" }, "secret all.key: it is no certificate in PEM"],
    [{ key: "all.crt" }, "secret all.crt: it is no private key"],
    [{ key: "other.key" }, "not the key of the certificate in secret all.crt"],
    [{ host: "example.com" }, "is for *.example.com, not for example.com"],
    [{ host: "*.a.example.com" }, "not for *.a.example.com"],
    [{ host: "*.org", certificate: "other.crt" }, "is for other.org, not for *.org"],
  ] as const) {
    await expect(swarm.deploy(routed("web", { ...keys, ...change }))).rejects.toThrow(problem);
  }
  await swarm.deploy(routed("web", keys));
  await swarm.deploy(routed("all", { ...keys, host: "*.Example.com" }));
  await expect(swarm.deploy(routed("api", { path: "/api" }))).rejects.toThrow(
    "need an own certificate, or none",
  );
});

test("labels that a release before 0.4.0 stored need a forced update, because the same spec replaces no task", async () => {
  const swarm = await startServing();
  const spec = routed("web", {});
  await swarm.deploy({ ...spec, labels: {} });
  await swarm.store.update((tx) => tx.update({ ...tx.byName("service", "web")!, spec }));
  expect(await swarm.explain("service")).toContain("`swarm-node service update --force web`");
});

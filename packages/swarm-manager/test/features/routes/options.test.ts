import { unlockRoute } from "@waggle/swarm-state/internal";
import { expect, test } from "vitest";
import { describeSite } from "../../../src/rules/routes/sites.ts";
import { createSecret, HTPASSWD, routed, startServing } from "./support.ts";

test.for<[Record<string, string>, object]>([
  [{}, { port: 3000, htpasswd: undefined }],
  [{ password: "users" }, { port: 3000, htpasswd: HTPASSWD }],
  [{ redirect: "b.test" }, { port: undefined, htpasswd: undefined, redirect: "b.test" }],
])(
  "an earlier release sees an allow list with %j as a password without users",
  async ([keys, meant]) => {
    const swarm = await startServing();
    await createSecret(swarm, "users", HTPASSWD);
    await swarm.deploy(routed("web", { ...keys, allow: "10.0.0.0/8" }));
    const [sent] = describeSite(swarm.store.view(), "shop.example.com")!.routes;
    expect(sent!.port).toBeDefined();
    expect(sent!.htpasswd).toMatch(/^[^:]*$/);
    expect(sent!.redirect).toBeUndefined();
    expect(unlockRoute(sent!)).toMatchObject({ ...meant, allow: ["10.0.0.0/8"] });
    // A node keeps hashes off its disk in this way.
    expect(JSON.stringify({ ...sent, htpasswd: "" })).not.toContain("$2y$");
    expect(unlockRoute({ ...sent!, htpasswd: "" }).htpasswd).toBe(keys["password"] && "");
  },
);

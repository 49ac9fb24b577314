import { type Endpoint, endpoints } from "@waggle/client/internal/endpoints";
import { expect, test } from "vitest";
import { createSwarmRouter } from "../../src/handlers/all-handlers.ts";
import { empty, type Exchange, json } from "../../src/http/exchange.ts";
import { booleanParameter } from "../../src/http/query.ts";
import { createRouter } from "../../src/server/router.ts";

test("each row of the endpoint table has a handler", () => {
  const router = createSwarmRouter();
  const unhandled = Object.values<Endpoint>(endpoints).filter(
    ({ method, path, standalone }) =>
      standalone !== true && router.find(method, path.replaceAll(/:\w+/g, "x"))?.path !== path,
  );
  expect(unhandled).toEqual([]);
});

test("only a strict endpoint rejects unknown query parameters", () => {
  const router = createRouter();
  router.serve(endpoints.recordBackup, "admin", () => empty());
  router.serve(endpoints.finishUpgrade, "admin", () => empty());
  const post = (path: string, query: string) =>
    router.find("POST", path)!.handler({ query: new URLSearchParams(query) } as Exchange);
  expect(post("/swarm/finish-upgrade", "other=1")).toEqual(empty());
  expect(post("/swarm/backup/record", "withVolumes=1&other=")).toEqual(empty());
  for (const name of ["other", "constructor"]) {
    expect(() => post("/swarm/backup/record", `${name}=1`)).toThrow(`has no parameter ${name}`);
  }
});

test("the compiler checks a handler against its row", () => {
  const router = createRouter();
  // @ts-expect-error -- The field is called URL.
  router.serve(endpoints.getDashboardLink, "read", () => json({ Link: "" }));
  // @ts-expect-error -- The endpoint responds with JSON.
  router.serve(endpoints.listUsers, "admin", () => empty());
  router.serve(endpoints.removeVolume, "admin", ({ query }) => {
    // @ts-expect-error -- The row does not declare this parameter.
    query.get("force");
    // @ts-expect-error -- The same applies to the helpers.
    booleanParameter(query, "force");
    return empty();
  });
  expect(router.declared).toHaveLength(3);
});

import { expect, test } from "vitest";
import { FailingRoutes } from "../../src/control/failing-routes.ts";
import { FailureLog } from "../../src/http/failure-log.ts";
import { Model } from "../../src/model.ts";
import type { Target } from "../../src/types.ts";

type Requests = readonly [client: string, status: number, count: number, path?: string];

const TARGET: Target = { id: "t", protocol: "tcp", pool: "web", ready: true };
const FAILING = [{ id: "shop", status: 500 }];

function setup() {
  const model = new Model();
  model.routes.set("shop", { id: "shop", host: "shop.test", pool: "web" });
  model.targets.set("t", TARGET);
  const [routes, worker, primary] = [new FailingRoutes(model), new FailureLog(), new FailureLog()];
  let nowMs = 0;
  /** Sends the requests in each of these seconds. */
  const pass = (seconds: number, ...requests: readonly Requests[]) => {
    for (let second = 0; second < seconds; second++) {
      for (const [client, status, count, path = "/"] of requests) {
        for (let sent = 0; sent < count; sent++) {
          worker.tallies.count({ route: "shop", target: "t", client }, status, path);
        }
      }
      primary.merge(worker.take());
      routes.update(primary.take().tallies ?? [], (nowMs += 1_000));
    }
    return routes.list;
  };
  return { model, pass };
}

test.each<[string, boolean, ...Requests[]]>([
  ["a few errors", false, ["a", 500, 9]],
  ["errors of clients", false, ["a", 404, 100]],
  ["a minority of errors", false, ["a", 500, 40], ["a", 200, 60]],
  ["a bot beside a visitor", false, ["bot", 500, 1_000], ["a", 200, 1]],
  ["a bot alone on one page", false, ["bot", 500, 1_000, "/xmlrpc.php"]],
  ["a bot alone with a query", false, ["bot", 500, 1_000, "/?id=x"]],
  ["a broken front page", true, ["a", 500, 10]],
  ["errors for two visitors", true, ["a", 500, 5, "/x"], ["b", 500, 5, "/x"]],
  ["errors behind one proxy", true, ["p", 500, 4, "/a"], ["p", 500, 4, "/b"], ["p", 500, 4, "/c"]],
])("with %s, a route is failing: %s", (_, isFailing, ...requests) => {
  expect(setup().pass(1, ...requests)).toEqual(isFailing ? FAILING : []);
});

test("a route recovers after good answers, and without requests after five minutes", () => {
  const { pass } = setup();
  expect(pass(60, ["a", 500, 50])).toEqual(FAILING);
  expect(pass(10, ["b", 200, 1])).toEqual([]);
  pass(1, ["a", 500, 20]);
  expect(pass(290)).toEqual(FAILING);
  expect(pass(20)).toEqual([]);
});

test("a share of errors near one half does not flap", () => {
  const { pass } = setup();
  expect(pass(60, ["a", 500, 6], ["a", 200, 4])).toEqual(FAILING);
  expect(pass(60, ["a", 500, 4], ["a", 200, 6])).toEqual(FAILING);
  expect(pass(60, ["a", 500, 1], ["a", 200, 9])).toEqual([]);
});

test("the errors of a target end when it leaves its pool", () => {
  const { model, pass } = setup();
  expect(pass(1, ["a", 500, 20])).toEqual(FAILING);
  model.targets.set("t", { ...TARGET, ready: false });
  expect(pass(1)).toEqual([]);
});

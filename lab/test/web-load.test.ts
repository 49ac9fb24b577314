import { expect, test } from "vitest";
import { readWrkOutput } from "../bench/web-load.ts";

function output(requests: number, failures = ""): string {
  return `Running 1s test @ http://127.0.0.1:8080/
  1 threads and 8 connections
  ${requests} requests in 1.00s, 1.17MB read
  ${failures}
Requests/sec:   ${requests}.50
`;
}

const errors = (read: number): string =>
  `Socket errors: connect 1, read ${read}, write 0, timeout 0`;

test("a few socket errors of wrk are counted", () => {
  expect(readWrkOutput(output(300))).toEqual({ perSecond: 300.5, socketErrors: 0 });
  expect(readWrkOutput(output(300, errors(10)))).toEqual({ perSecond: 300.5, socketErrors: 11 });
});

test("a short run on a slow machine may complete no download", () => {
  expect(readWrkOutput(output(0)).socketErrors).toBe(0);
});

test.each([
  ["many socket errors", output(300, errors(11))],
  ["wrong answers", output(300, "Non-2xx or 3xx responses: 1")],
  ["no figures", "unable to connect"],
])("a run of wrk with %s fails", (_, text) => {
  expect(() => readWrkOutput(text)).toThrow("too many requests failed");
});

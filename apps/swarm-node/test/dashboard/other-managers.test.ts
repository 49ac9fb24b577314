import { expect, test } from "vitest";
import { otherManagers } from "../../../dashboard/src/data/other-managers.ts";

const STOPPED = { nodeId: "a", port: 7377 };

test("the page continues only at other managers with a dashboard", () => {
  const nodes = [{ id: "a", dashboardPort: 7380 }, { id: "b", dashboardPort: 7378 }, { id: "c" }];
  expect(otherManagers(nodes, STOPPED, new URL("http://127.0.0.1:7377"))).toEqual([
    { nodeId: "b", port: 7378, origin: "http://127.0.0.1:7378" },
  ]);
});

test("the page does not continue at the port of the stopped manager, or of its tunnel", () => {
  const nodes = [
    { id: "b", dashboardPort: 7377 },
    { id: "c", dashboardPort: 8000 },
    { id: "d", dashboardPort: 7378 },
  ];
  expect(otherManagers(nodes, STOPPED, new URL("http://127.0.0.1:8000"))).toMatchObject([
    { nodeId: "d", port: 7378 },
  ]);
});

test("a page over HTTPS continues only over HTTPS", () => {
  const nodes = [
    { id: "a", dashboardAddress: "a.example:7443" },
    { id: "b", dashboardPort: 7378 },
    { id: "c", dashboardPort: 7379, dashboardAddress: "c.example:7443" },
  ];
  expect(otherManagers(nodes, STOPPED, new URL("https://a.example:7443"))).toMatchObject([
    { origin: "https://c.example:7443" },
  ]);
});

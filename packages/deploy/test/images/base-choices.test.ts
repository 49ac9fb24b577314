import type { ServiceSpecJson } from "@waggle/client";
import { expect, test } from "vitest";
import { BaseChoices } from "../../src/images/base-choices.ts";

const [OLD, NEW] = ["db@sha256:1", "db@sha256:2"];

function service(Name: string, volume?: string, base?: string): ServiceSpecJson {
  const Mounts = volume ? [{ Type: "volume", Source: volume, Target: "/data" } as const] : [];
  const Labels = base ? { "waggle.base-image": base } : undefined;
  return { Name, Labels, TaskTemplate: { ContainerSpec: { Image: "built", Mounts } } };
}

const stackOf = (...services: ServiceSpecJson[]) => ({ services, volumes: [] });

function choicesFor(deployed: ServiceSpecJson, ...specs: ServiceSpecJson[]): BaseChoices {
  const users = specs.map((spec) => ({ build: "db", spec, isPulled: spec.Name === "pulled" }));
  return new BaseChoices(stackOf(deployed), users);
}

test("the base follows the data to a renamed service, and to no other", () => {
  const baseOf = (spec: ServiceSpecJson) =>
    choicesFor(service("db", "rows", OLD), spec).of("db", "db");
  expect(baseOf(service("renamed", "rows")).kept).toBe(OLD);
  expect(baseOf(service("other", "files")).kept).toBeUndefined();
  expect(baseOf(service("db"))).toEqual({ hasData: false, isPulled: false, kept: undefined });
});

test("a service that gets a Dockerfile is built on the image that it ran", () => {
  const before = service("db", "rows");
  const ContainerSpec = { ...before.TaskTemplate.ContainerSpec, Image: OLD };
  const choices = choicesFor({ ...before, TaskTemplate: { ContainerSpec } }, before);
  expect([choices.of("db", "db").kept, choices.of("db", "db:2").kept]).toEqual([OLD, undefined]);
});

test("pulling a tool with the same build does not upgrade the database", () => {
  const choices = choicesFor(service("db", "rows", OLD), service("db", "rows"), service("pulled"));
  expect(choices.of("db", "db")).toMatchObject({
    isPulled: false,
    kept: OLD,
  });
});

test("a build on the old base is overtaken by a deployment that has pulled", () => {
  const choices = choicesFor(service("db", "rows", OLD), service("db", "rows"));
  choices.record("db", OLD);
  expect(choices.labelsOf("db")).toEqual({ "waggle.base-image": OLD });
  expect(choices.overtakenIn(stackOf(service("db", "rows", OLD)))).toBeUndefined();
  expect(choices.overtakenIn(stackOf(service("db", "rows", NEW)))).toBe("db");
});

import type { ServiceSpec, SwarmStore } from "@waggle/swarm-state";
import { beforeEach, describe, expect, test } from "vitest";
import { type ControlApi } from "../../../src/index.ts";
import { openControl, refused, rejection } from "../../support/control.ts";
import { change, create } from "../../support/open-store.ts";
import { idOf, node, serviceSpec, task } from "../../support/samples.ts";

let store: SwarmStore;
let api: ControlApi;

beforeEach(() => {
  ({ store, api } = openControl());
});

describe("services", () => {
  const replicas = (count: number) => ({ type: "replicated", replicas: count }) as const;

  test("have a size limit at which all derived objects still fit", async () => {
    const large = (bytes: number) => serviceSpec("web", { labels: labelsOf(bytes) });
    const labelsOf = (bytes: number) =>
      Object.fromEntries(
        Array.from({ length: 4 }, (_, at) => [`l${at}`, "ä".repeat(bytes / 8)] as const),
      );
    expect(await refused(api.createService({ spec: large(400_000) }))).toMatch(
      /^invalid-argument: the service has \d+ bytes, more than 400000$/,
    );
    const { id, version } = await api.createService({ spec: large(399_000) });
    await api.updateService({ id, version, spec: { ...large(399_000), mode: replicas(3) } });
    expect((await api.getService(id)).desiredTasks).toBe(3);
  });

  test("have a grace period of at most a day, unless an earlier release stored a longer one", async () => {
    const { task: base } = serviceSpec();
    const graceful = (hours: number) =>
      serviceSpec("web", {
        task: { ...base, container: { ...base.container, stopGracePeriodMs: hours * 3_600_000 } },
      });
    const tooLong = /^invalid-argument: .*stop-grace-period is longer than the limit of one day/;
    expect(await refused(api.createService({ spec: graceful(25) }))).toMatch(tooLong);
    const { id, version } = await api.createService({ spec: graceful(24) });
    expect(await refused(api.updateService({ id, version, spec: graceful(25) }))).toMatch(tooLong);
    await change(store, ["service", id], (stored) => ({ ...stored, spec: graceful(25) }));
    const spec = { ...graceful(25), mode: replicas(3) };
    await api.updateService({ id, version: store.view().get("service", id)!.version, spec });
    expect((await api.getService(id)).desiredTasks).toBe(3);
  });

  test("are created, listed with their counts, and removed", async () => {
    const service = await api.createService({ spec: serviceSpec() });
    expect(service.specVersion).toBe(1);
    expect(service.previousSpec).toBeUndefined();
    await create(store, node("n1"), node("n2"));
    await change(store, ["node", idOf("n2")], (n) => ({
      ...n,
      status: { ...n.status, state: "down" },
    }));
    const own = { serviceId: service.id };
    await create(store, { ...task("t1", "n1", "running"), ...own });
    await create(store, { ...task("t2", "n2", "running"), ...own });
    await create(store, { ...task("t3", "n1", "starting"), ...own });
    expect(await api.listServices()).toEqual([
      { service, runningTasks: 1, desiredTasks: 2, completedTasks: 0 },
    ]);
    expect(await api.listTasks()).toHaveLength(3);
    expect((await api.getTask(idOf("t3"))).status.state).toBe("starting");

    await api.removeService({ id: service.id });
    expect(await refused(api.getService(service.id))).toMatch(
      /^not-found: service id.* not found$/,
    );
    expect((await rejection(api.removeService({ id: service.id }))).code).toBe("not-found");
  });

  test("may be global, and then count one desired task per node that has one", async () => {
    const spec = serviceSpec("web", { mode: { type: "global" } });
    const service = await api.createService({ spec });
    await create(store, node("n1"), node("n2"));
    const own = { serviceId: service.id, slot: 0 };
    await create(store, { ...task("t1", "n1", "running"), ...own });
    await create(store, { ...task("t2", "n2", "running"), ...own, desiredState: "shutdown" });
    await create(store, { ...task("t3", "n2", "new"), ...own, desiredState: "ready" });
    expect(await api.getService(service.id)).toEqual({
      service,
      runningTasks: 2,
      desiredTasks: 2,
      completedTasks: 0,
    });
  });

  test("replace their tasks when the ports change that nodes publish", async () => {
    const publishing = (publishedPort: number) => {
      const publishMode = "host";
      const port = {
        name: "",
        protocol: "tcp",
        targetPort: 80,
        publishedPort,
        publishMode,
      } as const;
      return serviceSpec("web", { endpoint: { mode: "vip", ports: [port] } });
    };
    const { id, version } = await api.createService({ spec: publishing(80) });
    const host = await api.updateService({ id, version, spec: publishing(81) });
    expect(host.specVersion).toBe(2);
    const none = await api.updateService({ id, version: host.version, spec: serviceSpec("web") });
    expect(none.specVersion).toBe(3);
  });

  test("keep their previous spec, and count only changes of their tasks", async () => {
    const first = await api.createService({ spec: serviceSpec() });
    const scaled = serviceSpec("web", { mode: { type: "replicated", replicas: 5 } });
    const second = await api.updateService({ id: first.id, version: first.version, spec: scaled });
    expect(second).toMatchObject({
      specVersion: 1,
      previousSpec: { mode: { replicas: 2 } },
      previousSpecVersion: 1,
    });
    await change(store, ["service", first.id], (service) => ({
      ...service,
      updateStatus: { state: "paused", startedAtMs: 1, completedAtMs: undefined, message: "" },
    }));
    const { service: paused } = await api.getService(first.id);
    const newImage = { ...scaled, task: { ...scaled.task, forceUpdate: 1 } };
    const third = await api.updateService({
      id: first.id,
      version: paused.version,
      spec: newImage,
    });
    expect(third).toMatchObject({ specVersion: 2, previousSpecVersion: 1 });
    expect(third.updateStatus).toBeUndefined();
  });

  test("can be rolled back to the tasks before an update, also if something else has changed", async () => {
    const before = serviceSpec("web", { mode: replicas(2) });
    const next = { ...before, task: { ...before.task, forceUpdate: 1 } };
    const { id } = await api.createService({ spec: before });
    const update = async (spec: ServiceSpec, rollback = false) => {
      const { service } = await api.getService(id);
      return api.updateService({ id, version: service.version, spec, rollback });
    };
    expect(await refused(update(before, true))).toBe(
      `failed-precondition: service ${id} does not have a previous spec`,
    );
    await update(next);
    await change(store, ["service", id], (service) => ({
      ...service,
      updateStatus: { state: "updating", startedAtMs: 1, completedAtMs: undefined, message: "" },
    }));
    const scaled = await update({ ...next, mode: replicas(5) });
    expect(scaled.previousSpec).toEqual({ ...before, mode: replicas(5) });
    expect((await update(scaled.spec)).previousSpec).toEqual(scaled.previousSpec);
    expect(await update(next, true)).toMatchObject({
      spec: { task: { forceUpdate: 0 }, mode: replicas(5) },
      previousSpec: { task: { forceUpdate: 1 } },
      updateStatus: { state: "rollback-started", message: "manually requested rollback" },
    });
  });

  test("run again as jobs only if their tasks change", async () => {
    const spec = serviceSpec("job", { mode: { type: "global-job" } });
    const restart = { ...spec.task.restart, condition: "on-failure" } as const;
    const job = { ...spec, task: { ...spec.task, restart } };
    expect(await refused(api.createService({ spec }))).toBe(
      'invalid-argument: Jobs may not have the restart condition "any": use "on-failure" or "none"',
    );
    const { id, version, jobStatus } = await api.createService({ spec: job });
    expect(jobStatus?.iteration).toBe(0);
    const labelled = await api.updateService({ id, version, spec: { ...job, labels: { a: "" } } });
    expect(labelled.jobStatus).toEqual(jobStatus);
    const forced = { ...job, task: { ...job.task, forceUpdate: 1 } };
    const again = await api.updateService({ id, version: labelled.version, spec: forced });
    expect(again.jobStatus?.iteration).toBe(1);
  });

  test("can be updated with the version of the present spec, even after writes of managers", async () => {
    const { id, version } = await api.createService({ spec: serviceSpec() });
    const progress = (state: "updating" | "completed") =>
      change(store, ["service", id], (service) => ({
        ...service,
        updateStatus: { state, startedAtMs: 1, completedAtMs: undefined, message: "" },
      }));
    await progress("updating");
    const writing = progress("completed");
    const update = (seen: number) =>
      api.updateService({ id, version: seen, spec: serviceSpec("web", { mode: replicas(3) }) });
    const updated = await update(version);
    await writing;
    expect(updated.spec.mode).toEqual(replicas(3));
    await progress("updating");
    expect(await refused(update(version))).toBe("out-of-sequence: update out of sequence");
    // As a rollback does that the managers begin.
    const rollingBack = change(store, ["service", id], (service) => ({
      ...service,
      spec: service.previousSpec!,
    }));
    expect(await refused(update(updated.version))).toBe("out-of-sequence: update out of sequence");
    await rollingBack;
    expect(await refused(update(updated.version))).toBe("out-of-sequence: update out of sequence");
  });

  test("report conflicts with Docker's text", async () => {
    const { id, version } = await api.createService({ spec: serviceSpec("web") });
    expect(await refused(api.createService({ spec: serviceSpec("WEB") }))).toBe(
      "already-exists: name conflicts with an existing object: service WEB already exists",
    );
    const update = (spec: ServiceSpec, seen = version) =>
      refused(api.updateService({ id, version: seen, spec }));
    expect(await update(serviceSpec("web"), version + 7)).toBe(
      "out-of-sequence: update out of sequence",
    );
    expect(await update(serviceSpec("other"))).toBe(
      "unimplemented: renaming services is not supported",
    );
    const odd = JSON.parse('{"type":"global","replicas":1}') as ServiceSpec["mode"];
    expect(await update(serviceSpec("web", { mode: odd }))).toBe(
      "unimplemented: service mode change is not allowed",
    );
  });

  test("share no published port", async () => {
    const publishing = (name: string, publishMode: "ingress" | "host"): ServiceSpec =>
      serviceSpec(name, {
        endpoint: {
          mode: "vip",
          ports: [{ name: "", protocol: "tcp", targetPort: 80, publishedPort: 8080, publishMode }],
        },
      });
    const web = await api.createService({ spec: publishing("web", "host") });
    await api.createService({ spec: publishing("beside", "host") });
    expect(await refused(api.createService({ spec: publishing("clash", "ingress") }))).toContain(
      `port '8080' is already in use by service '`,
    );
    await api.updateService({ id: web.id, version: web.version, spec: publishing("web", "host") });
  });
});

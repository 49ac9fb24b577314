import { defaultClusterSpec, STATE_VERSION } from "@waggle/swarm-state";
import type { PortConfig, ServiceSpec } from "@waggle/swarm-state";
import { expect, test } from "vitest";
import { openControl, refused } from "../../support/control.ts";
import { idOf, serviceSpec } from "../../support/samples.ts";

function withSctp(publishMode: PortConfig["publishMode"]): ServiceSpec {
  const port = {
    name: "",
    protocol: "sctp",
    targetPort: 9,
    publishedPort: 9,
    publishMode,
  } as const;
  return serviceSpec("web", { endpoint: { mode: "vip", ports: [port] } });
}

test("an SCTP port is refused in mode ingress, unless the service has it already", async () => {
  const { api, store } = openControl();
  await store.update((tx) =>
    tx.create({
      kind: "cluster",
      id: idOf("c"),
      spec: defaultClusterSpec(),
      stateVersion: STATE_VERSION,
      joinSecrets: { worker: "w", manager: "m" },
    }),
  );
  const spec = withSctp("ingress");
  const refusal = 'unimplemented: port 9/sctp is not supported in mode "ingress"';
  expect(await refused(api.createService({ spec }))).toContain(refusal);
  const created = await api.createService({ spec: withSctp("host") });
  const { id } = created;
  expect(await refused(api.updateService({ id, version: created.version, spec }))).toContain(
    refusal,
  );
  await store.update((tx) => tx.update({ ...created, spec }));
  const { version } = (await api.getService(id)).service;
  const scaled = { ...spec, mode: { type: "replicated", replicas: 7 } } as const;
  expect((await api.updateService({ id, version, spec: scaled })).spec).toEqual(scaled);
});

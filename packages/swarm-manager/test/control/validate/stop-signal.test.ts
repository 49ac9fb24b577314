import { constants } from "node:os";
import { defaultTaskSpec, type ServiceSpec } from "@waggle/swarm-state";
import { expect, test } from "vitest";
import { openControl, refused } from "../../support/control.ts";
import { serviceSpec } from "../../support/samples.ts";

function withSignal(stopSignal: string, name = "web"): ServiceSpec {
  return serviceSpec(name, { task: defaultTaskSpec({ image: "nginx", stopSignal }) });
}

test("a service may have any stop signal that a node can send", async () => {
  const { api } = openControl();
  const others = "term SigQuit CLD SIGINFO 1 09 +15 64 RTMIN sigrtmax SIGRTMAX-3 RTMIN+30";
  for (const [at, signal] of [
    "",
    ...Object.keys(constants.signals),
    ...others.split(" "),
  ].entries()) {
    await expect(api.createService({ spec: withSignal(signal, `s${at}`) })).resolves.toBeDefined();
  }
});

test.each("TERMM SIG SIGSIGTERM SIG15 0 -9 65 1e1 RTMIN-1 RTMAX+1 RTMIN+31 RTMAX-31".split(" "))(
  "the stop signal %s is refused at creation and in an update",
  async (signal) => {
    const { api } = openControl();
    const spec = withSignal(signal);
    const refusal = `invalid-argument: ContainerSpec: "${signal}" is not a stop signal: use a name such as SIGTERM, TERM or SIGRTMIN+3, or a number from 1 to 64`;
    expect(await refused(api.createService({ spec }))).toBe(refusal);
    const { id, version } = await api.createService({ spec: withSignal("INT") });
    expect(await refused(api.updateService({ id, version, spec }))).toBe(refusal);
  },
);

test("a stored service with a wrong stop signal can be scaled and corrected", async () => {
  const { api, store } = openControl();
  const created = await api.createService({ spec: withSignal("") });
  await store.update((tx) => tx.update({ ...created, spec: withSignal("TERMM") }));
  const scaled = { ...withSignal("TERMM"), mode: { type: "replicated", replicas: 7 } } as const;
  for (const spec of [scaled, withSignal("TERM")]) {
    const { id, version } = (await api.getService(created.id)).service;
    expect((await api.updateService({ id, version, spec })).spec).toEqual(spec);
  }
});

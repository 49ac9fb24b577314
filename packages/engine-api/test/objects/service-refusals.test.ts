import { expect, test } from "vitest";
import { serviceSpec } from "../../src/objects/service-spec.ts";
import { serviceRequest } from "../support/requests.ts";

function refusal(containerChange: object, templateChange: object = {}): unknown {
  const { TaskTemplate: task } = serviceRequest() as {
    readonly TaskTemplate: { readonly ContainerSpec: object };
  };
  const changed = { ...task.ContainerSpec, ...containerChange };
  try {
    serviceSpec.read({ TaskTemplate: { ...task, ...templateChange, ContainerSpec: changed } }, "");
  } catch (error) {
    return error;
  }
  return undefined;
}

test.each([
  [{ Isolation: "hyperv" }, 501, /ContainerSpec.Isolation can only be "default"/],
  [{ Mounts: [{ Type: "a" }] }, 400, /^invalid MountType: "a"$/],
  [{ Mounts: [{ Type: "npipe" }] }, 501, /npipe are not supported: Linux has no Windows pipes/],
  [{ Privileges: { CredentialSpec: { File: "x" } } }, 501, /only Windows has credential specs/],
  [{ Privileges: { Seccomp: { Mode: "x" } } }, 400, /^invalid Seccomp mode: "x"$/],
  [{ Configs: [{ Runtime: { a: 1 }, ConfigID: "x" }] }, 501, /ConfigReference.Runtime/],
  [{ Env: "A=1" }, 400, /^invalid JSON: field TaskTemplate.ContainerSpec.Env: expected a list$/],
  [{ Env: [1] }, 400, /ContainerSpec.Env\[0\]: expected text$/],
  [{ Labels: { a: 1 } }, 400, /ContainerSpec.Labels.a: expected text$/],
  [{ TTY: "yes" }, 400, /ContainerSpec.TTY: expected true or false$/],
])("a container with %j is refused", (change, status, message) => {
  expect(refusal(change)).toMatchObject({
    status,
    message: expect.stringMatching(message) as unknown,
  });
});

test.each([
  [
    {
      Resources: {
        Reservations: { GenericResources: [{ NamedResourceSpec: { Kind: "GPU", Value: "U1" } }] },
      },
    },
    501,
    /GenericResource.NamedResourceSpec is not supported: reserve a number/,
  ],
  [{ Runtime: "plugin" }, 501, /TaskSpec.Runtime can only be "container"/],
  [{ PluginSpec: { Name: "x" } }, 501, /TaskSpec.PluginSpec is not supported/],
  [{ RestartPolicy: { Condition: "x" } }, 400, /^invalid RestartCondition: "x"$/],
  [{ RestartPolicy: { Delay: 1.5 } }, 400, /RestartPolicy.Delay: expected an int64/],
  [{ RestartPolicy: { Delay: 1e300 } }, 400, /expected an int64/],
  [{ ForceUpdate: -1 }, 400, /TaskTemplate.ForceUpdate: expected a whole number from 0/],
])("a task template with %j is refused", (change, status, message) => {
  expect(refusal({}, change)).toMatchObject({
    status,
    message: expect.stringMatching(message) as unknown,
  });
});

test("zero values of refused fields are accepted, because the command line sends them", () => {
  const zeros = { Privileges: { CredentialSpec: null }, OpenStdin: false, Unknown: null };
  expect(refusal(zeros, { PluginSpec: null, NetworkAttachmentSpec: null })).toBeUndefined();
});

test("a body that is nested too deeply is refused", () => {
  let deep: unknown = 0;
  for (let level = 0; level < 100_000; level++) deep = { a: deep };
  expect(() => serviceSpec.read({ TaskTemplate: { PluginSpec: deep } }, "")).toThrow(
    "TaskSpec.PluginSpec is not supported",
  );
});

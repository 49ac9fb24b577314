import { expect, test } from "vitest";
import { portConfig } from "../../src/objects/endpoint-spec.ts";
import { mount } from "../../src/objects/mount.ts";
import { privileges } from "../../src/objects/container-spec.ts";

test("a mount without a type is a bind mount", () => {
  expect(mount.read({ Source: "/a", Target: "/b" }, "").type).toBe("bind");
});

test("enumeration values are read in any case", () => {
  expect(portConfig.read({ Protocol: "UDP", PublishMode: "Host" }, "")).toMatchObject({
    protocol: "udp",
    publishMode: "host",
  });
});

test("privileges always show NoNewPrivileges", () => {
  const read = privileges.read({ AppArmor: { Mode: "disabled" } }, "");
  expect(privileges.write(read, { insertDefaults: false })).toEqual({
    AppArmor: { Mode: "disabled" },
    NoNewPrivileges: false,
  });
});

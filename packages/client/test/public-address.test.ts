import { expect, test } from "vitest";
import { isPublicAddress } from "../src/public-address.ts";

test.each(["203.0.113.1", "172.32.0.1", "100.128.0.1", "2001:db8::1", "::ffff:198.51.100.7"])(
  "%s is a public address",
  (ip) => expect(isPublicAddress(ip)).toBe(true),
);

test.each([
  ...["10.1.2.3", "172.31.1.2", "192.168.0.1", "100.127.0.1", "127.0.0.2", "169.254.1.1"],
  ...["0.0.0.0", "::", "::1", "fd00::1", "fe80::1", "::ffff:10.0.0.1", "example.com", ""],
])("'%s' is no public address", (ip) => expect(isPublicAddress(ip)).toBe(false));

import type { Labels, NetworkSpec } from "@waggle/swarm-state";
import { EngineApiError, unimplemented } from "../errors.ts";
import type { Reader } from "../json/codec.ts";
import { field, record } from "../json/record.ts";
import { flag, list, zeroAsAbsent, text, textMap, wrapped } from "../json/values.ts";

type Addressing = NonNullable<NetworkSpec["addressing"]>;

const ipamConfig = record<Addressing>("IPAMConfig", {
  fields: {
    subnet: field("Subnet", text),
    range: field("IPRange", zeroAsAbsent(text)),
    gateway: field("Gateway", zeroAsAbsent(text)),
  },
  refused: {
    AuxiliaryAddresses: "use IPRange to keep addresses free",
  },
});

const ipam = wrapped("IPAM", field("Config", list(ipamConfig)), {
  settled: { Driver: { values: ["", "default"], shows: "default" } },
  refused: { Options: "the managers choose addresses by themselves" },
});

const MTU_OPTION = "com.docker.network.driver.mtu";

/** Refuses options that would have no effect. */
function checkOptions(options: Labels): void {
  for (const [name, value] of Object.entries(options)) {
    if (name === "encrypted") checkEncrypted(value);
    else if (name !== MTU_OPTION) {
      throw unimplemented(
        `the network option ${name} is not supported: only encrypted and ${MTU_OPTION} are`,
      );
    }
  }
}

/**
 * Docker encrypts with any value, also with `false`. Either meaning of such a value would surprise
 * some users.
 */
function checkEncrypted(value: string): void {
  if (["", "true", "1"].includes(value)) return;
  throw new EngineApiError(
    400,
    `the network option encrypted cannot be ${JSON.stringify(value)}: give it without a value to encrypt the network, or leave it out`,
  );
}

/**
 * A network has at most one subnet of each family. An IPv6 subnet enables IPv6, because stack files
 * have no other way to do so.
 */
function readSubnets(
  config: readonly Addressing[],
): Pick<NetworkSpec, "addressing" | "ipv6" | "ipv6Subnet"> {
  if (config.some(({ subnet }) => subnet === "")) {
    throw new EngineApiError(400, "invalid network config:\nIPAM.Config needs a Subnet");
  }
  const [addressing, ...others] = config.filter(({ subnet }) => !subnet.includes(":"));
  const [ipv6, ...others6] = config.filter(({ subnet }) => subnet.includes(":"));
  if (others.length + others6.length > 0) {
    throw unimplemented("a network has only one subnet for IPv4, and one for IPv6");
  }
  if (ipv6?.range !== undefined || ipv6?.gateway !== undefined) {
    throw unimplemented(
      "an IPv6 subnet has no range or gateway of its own: its addresses follow from those of the IPv4 subnet",
    );
  }
  return {
    ...(addressing && { addressing }),
    ...(ipv6 && { ipv6: true, ipv6Subnet: ipv6.subnet }),
  };
}

/** The body of a request to create a network. */
const networkRequest = record("NetworkCreateRequest", {
  fields: {
    name: field("Name", text),
    labels: field("Labels", textMap),
    driverName: field("Driver", text),
    options: field("Options", textMap),
    internal: field("Internal", flag),
    attachable: field("Attachable", flag),
    ingress: field("Ingress", flag),
    enableIpv6: field("EnableIPv6", flag),
    subnets: field("IPAM", zeroAsAbsent(ipam)),
  },
  settled: {
    Scope: { values: ["", "swarm"] },
    EnableIPv4: { values: [true] },
    // Names are always unique.
    CheckDuplicate: { values: [true, false] },
  },
  refused: {
    ConfigOnly: "an overlay network needs no configuration on each node",
    ConfigFrom: "an overlay network needs no configuration on each node",
  },
});

export const networkSpec: Reader<NetworkSpec> = {
  read: (json, path, ignored) => {
    const given = networkRequest.read(json, path, ignored);
    const { driverName, options, enableIpv6, subnets = [], ...rest } = given;
    checkOptions(options);
    if (driverName !== "" && driverName !== "overlay") {
      throw new EngineApiError(
        404,
        `plugin "${driverName}" not found for networks of the swarm: use the driver overlay`,
      );
    }
    return {
      ...rest,
      driver: { name: "overlay", options },
      ...("encrypted" in options && { encrypted: true }),
      ...(enableIpv6 && { ipv6: true }),
      ...readSubnets(subnets),
    };
  },
};

import type { EndpointSpecJson, PortJson } from "@waggle/client";
import type { EndpointSpec, PortConfig } from "@waggle/swarm-state";
import type { Codec } from "../json/codec.ts";
import { field, record } from "../json/record.ts";
import { count, invalid, list, zeroAsAbsent, text, enumeration } from "../json/values.ts";

export const portConfig: Codec<PortConfig, PortJson> = record<PortConfig, PortJson>("PortConfig", {
  fields: {
    name: field("Name", text),
    protocol: field("Protocol", enumeration(invalid("protocol"), ["tcp", "udp", "sctp"], "tcp")),
    targetPort: field("TargetPort", count),
    publishedPort: field("PublishedPort", count),
    publishMode: field(
      "PublishMode",
      enumeration(invalid("publish mode"), ["ingress", "host"], "ingress"),
    ),
    address: field("HostIP", zeroAsAbsent(text)),
  },
});

export const endpointSpec: Codec<EndpointSpec, EndpointSpecJson> = record("EndpointSpec", {
  fields: {
    mode: field("Mode", enumeration(invalid("resolution mode"), ["vip", "dnsrr"], "vip")),
    ports: field("Ports", list(portConfig)),
  },
});

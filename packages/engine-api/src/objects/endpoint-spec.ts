import type { EndpointSpec, PortConfig } from "@waggle/swarm-state";
import { field, record, type RecordCodec } from "../json/record.ts";
import { count, list, text, word } from "../json/values.ts";
import type { EndpointSpecJson, PortJson } from "../types/service-spec.ts";

export const portConfig: RecordCodec<PortConfig, PortJson> = record("PortConfig", {
  fields: {
    name: field("Name", text),
    protocol: field(
      "Protocol",
      word(["tcp", "udp", "sctp"], {
        zero: "tcp",
        unknown: (protocol) => `invalid protocol: ${JSON.stringify(protocol)}`,
      }),
    ),
    targetPort: field("TargetPort", count),
    publishedPort: field("PublishedPort", count),
    publishMode: field(
      "PublishMode",
      word(["ingress", "host"], {
        zero: "ingress",
        unknown: (mode) => `invalid publish mode: ${JSON.stringify(mode)}`,
      }),
    ),
  },
});

export const endpointSpec: RecordCodec<EndpointSpec, EndpointSpecJson> = record("EndpointSpec", {
  fields: {
    mode: field(
      "Mode",
      word(["vip", "dnsrr"], {
        zero: "vip",
        unknown: (mode) => `invalid resolution mode: ${JSON.stringify(mode)}`,
      }),
    ),
    ports: field("Ports", list(portConfig)),
  },
});

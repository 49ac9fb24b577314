import type { NodeView } from "@waggle/swarm-manager";
import { conditionsOf, hostnameOf } from "@waggle/swarm-state";
import type { Availability, NodeDescription, NodeSpec } from "@waggle/swarm-state";
import type { Codec } from "../json/codec.ts";
import { field, record, type RecordCodec, shown } from "../json/record.ts";
import { text, textMap, word } from "../json/values.ts";
import { visibleText } from "../json/visible-text.ts";
import type { NodeJson, NodeSpecJson } from "../types/objects.ts";
import { writeTlsInfo } from "./cluster.ts";
import { writeGenericResources } from "./generic-resource.ts";
import { writeMeta } from "./meta.ts";

export const availability: Codec<Availability> = word(["active", "pause", "drain"], {
  unknown: (given) => `invalid Availability: ${JSON.stringify(given)}`,
});

export const nodeSpec: RecordCodec<NodeSpec, NodeSpecJson> = record("NodeSpec", {
  fields: {
    name: field("Name", text),
    labels: shown("Labels", textMap),
    role: field(
      "Role",
      word(["worker", "manager"], { unknown: (role) => `invalid Role: ${JSON.stringify(role)}` }),
    ),
    availability: field("Availability", availability),
  },
});

export function writeNode({ node, manager }: NodeView): NodeJson {
  const { status, description } = node;
  const conditions = conditionsOf(node).map(({ kind, subject, message }) => ({
    Kind: visibleText(kind),
    Subject: subject && visibleText(subject),
    Message: visibleText(message),
  }));
  return {
    ...writeMeta(node),
    Spec: nodeSpec.write(node.spec, { insertDefaults: false }),
    Description:
      description === undefined
        ? { Hostname: visibleText(hostnameOf(node)) || undefined }
        : writeDescription(description),
    Status: {
      State: status.state,
      Message: visibleText(status.message) || conditions[0]?.Message,
      // Not part of Docker's API. The docker command shows only the message.
      Conditions: conditions.length > 0 ? conditions : undefined,
      Addr: hostOf(status.address) || undefined,
    },
    ManagerStatus: manager && {
      Leader: manager.leader ? true : undefined,
      // Not part of Docker's API, which has only voters. The docker command ignores it.
      Learner: manager.learner ? true : undefined,
      Reachability: manager.reachability,
      Addr: manager.address,
    },
  };
}

/** The host part of `host:port`: Docker shows node addresses without a port. */
export function hostOf(address: string): string {
  const at = address.lastIndexOf(":");
  return at < 0 ? address : address.slice(0, at).replace(/^\[(.*)\]$/, "$1");
}

function writeDescription(description: NodeDescription): NodeJson["Description"] {
  return {
    Hostname: visibleText(description.hostname),
    Platform: {
      Architecture: description.platform.architecture,
      OS: description.platform.os,
    },
    Resources: {
      NanoCPUs: description.resources.nanoCpus,
      MemoryBytes: description.resources.memoryBytes,
      GenericResources: writeGenericResources(description.resources.generic),
    },
    Engine: {
      EngineVersion: description.engine.version,
      Labels: description.engine.labels,
      Plugins: (description.engine.plugins ?? []).map(({ type, name }) => ({
        Type: type,
        Name: name,
      })),
    },
    TLSInfo: writeTlsInfo(description.tls),
  };
}

import type { NodeJson, NodeSpecJson } from "@waggle/client";
import type { NodeView } from "@waggle/swarm-manager";
import type { Availability, Node, NodeDescription, NodeSpec } from "@waggle/swarm-state";
import { conditionsOf, hostnameOf, routePortsOf } from "@waggle/swarm-state/internal";
import type { Codec } from "../json/codec.ts";
import { field, record, alwaysWritten } from "../json/record.ts";
import { invalid, text, textMap, enumeration } from "../json/values.ts";
import { escapeControls } from "../json/escape-controls.ts";
import { writeTlsInfo } from "./cluster.ts";
import { writeMeta } from "./meta.ts";
import { writeGenericResources } from "./resources.ts";

export const AVAILABILITIES: readonly Availability[] = ["active", "pause", "drain"];

export const nodeSpec: Codec<NodeSpec, NodeSpecJson> = record("NodeSpec", {
  fields: {
    name: field("Name", text),
    labels: alwaysWritten("Labels", textMap),
    role: field("Role", enumeration(invalid("Role"), ["worker", "manager"])),
    availability: field("Availability", enumeration(invalid("Availability"), AVAILABILITIES)),
  },
});

export function writeNode({ node, manager }: NodeView): NodeJson {
  const { status, description } = node;
  const conditions = conditionsOf(node).map(({ kind, subject, message }) => ({
    Kind: escapeControls(kind),
    Subject: subject && escapeControls(subject),
    Message: escapeControls(message),
  }));
  return {
    ...writeMeta(node),
    Spec: nodeSpec.write(node.spec, { insertDefaults: false }),
    Description:
      description === undefined
        ? { Hostname: escapeControls(hostnameOf(node)) || undefined }
        : { ...writeDescription(description), WagglePorts: writePorts(node) },
    Status: {
      State: status.state,
      Message: escapeControls(status.message) || conditions[0]?.Message,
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

/** Not part of Docker's API. */
function writePorts(node: Node): NodeJson["Description"]["WagglePorts"] {
  const portOf = (address = ""): number | undefined =>
    Number(/:(\d+)$/.exec(address)?.[1]) || undefined;
  const routes = routePortsOf(node);
  return {
    Node: portOf(node.status.address),
    Routes: routes && { HTTP: routes.http, HTTPS: routes.https },
    Users: Object.values(node.description?.userPorts ?? {}).flatMap((each) => portOf(each) ?? []),
  };
}

function writeDescription(description: NodeDescription): NodeJson["Description"] {
  return {
    Hostname: escapeControls(description.hostname),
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
    // Not part of Docker's API.
    WaggleVersion: escapeControls(description.version ?? earlierVersion(description)) || undefined,
  };
}

/**
 * A description from before 0.9.0 has the release only as the version of the engine, and only
 * without a Docker Engine. It stays in the state until its node connects again.
 */
function earlierVersion({ engine }: NodeDescription): string {
  return engine.executors.every((name) => name === "process") ? engine.version : "";
}

import type { Storage, UsedObject } from "@waggle/node/dashboard";
import { nowMs } from "../data/clock.ts";
import { conditionOf, nodeName, nodes } from "../data/swarm.ts";
import { useJson } from "../data/use-json.ts";
import { compareNames, formatBytes } from "../format.ts";
import { Badge, ErrorText, NodeLink, Panel, ServiceLink } from "../parts/basics.tsx";
import { Table } from "../parts/table.tsx";

type Pin = Storage["volumes"][number]["pin"];

/** The volumes, secrets and configs that the stack of this service uses. */
export function StoragePanel({ serviceId }: { readonly serviceId: string }) {
  const { data, error } = useJson<Storage>(`/storage/${serviceId}`, nowMs.value);
  if (data === undefined) return <ErrorText error={error} />;
  const files = [
    ...byName(data.secrets).map((file) => ({ ...file, kind: "secret" })),
    ...byName(data.configs).map((file) => ({ ...file, kind: "config" })),
  ];
  if (data.volumes.length + files.length === 0) return null;
  return (
    <div class="halves">
      {data.volumes.length > 0 && (
        <Panel title="Volumes">
          <Table
            label="Volumes"
            rows={byName(data.volumes)}
            keyOf={({ name }) => name}
            columns={{ Volume: nameOf, Node: ({ pin }) => <Place pin={pin} />, "Used by": usersOf }}
            noteOf={({ pin }) => pin?.move?.problem?.message ?? pin?.failure}
          />
        </Panel>
      )}
      {files.length > 0 && (
        <Panel title="Secrets and configs">
          <Table
            label="Secrets and configs"
            rows={files}
            keyOf={({ kind, name }) => `${kind} ${name}`}
            columns={{
              Name: nameOf,
              Kind: ({ kind }) => <Badge word={kind} />,
              "Used by": usersOf,
            }}
          />
        </Panel>
      )}
    </div>
  );
}

function byName<T extends UsedObject>(objects: readonly T[]): T[] {
  return objects.toSorted((a, b) => compareNames(a.name, b.name));
}

function nameOf({ name }: UsedObject) {
  return <code class="long">{name}</code>;
}

function usersOf({ serviceIds }: UsedObject) {
  return (
    <span class="words">
      {serviceIds.map((id) => (
        <ServiceLink key={id} id={id} isShort />
      ))}
    </span>
  );
}

function Place({ pin }: { readonly pin: Pin }) {
  if (pin === undefined || pin.nodeId === "") return <span class="muted">not pinned</span>;
  const node = nodes.value.get(pin.nodeId);
  if (node === undefined) return <span class="badge bad">node removed</span>;
  const { move } = pin;
  return (
    <span class="words">
      <NodeLink id={node.id} />
      {conditionOf(node) !== "ready" && <Badge word={conditionOf(node)} />}
      {move !== undefined && (
        <span class="badge busy">
          moves to {nodeName(move.toNodeId)}, {formatBytes(move.copiedBytes)} copied
        </span>
      )}
    </span>
  );
}

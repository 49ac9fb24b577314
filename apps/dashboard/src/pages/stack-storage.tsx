import type { PinnedVolumeJson } from "@waggle/client";
import { endpoints } from "@waggle/client/internal/endpoints";
import { sizeText } from "@waggle/client/internal/images";
import type { Storage, UsedObject } from "@waggle/node/internal/dashboard";
import { pageEndpoints } from "@waggle/node/internal/dashboard-endpoints";
import { nowMs } from "../data/clock.ts";
import { apiUrl, pageUrl } from "../data/endpoints.ts";
import { nodeDisplayStatus, nodeName, nodes } from "../data/swarm.ts";
import { useJson } from "../data/use-json.ts";
import { compareNames, formatDuration } from "../format.ts";
import { Badge, ErrorText, NodeLink, Panel, ServiceLink, Unknown } from "../parts/basics.tsx";
import { Table } from "../parts/table.tsx";

/** How often the page asks for the sizes of volumes. The nodes count all their files for that. */
const VOLUME_SIZES_MS = 60_000;

type Pin = Storage["volumes"][number]["pin"];

/** The volumes, secrets and configs that the stack of this service uses. */
export function StoragePanel({
  stack,
  serviceId,
}: {
  readonly stack: string;
  readonly serviceId: string;
}) {
  const { data, error } = useJson(
    pageUrl(pageEndpoints.getStorage, { params: { id: serviceId } }),
    nowMs.value,
  );
  if (data === undefined) return <ErrorText error={error} />;
  const files = [
    ...byName(data.secrets).map((file) => ({ ...file, kind: "secret" })),
    ...byName(data.configs).map((file) => ({ ...file, kind: "config" })),
  ];
  if (data.volumes.length + files.length === 0) return null;
  return (
    <div class="halves">
      {data.volumes.length > 0 && <Volumes stack={stack} volumes={data.volumes} />}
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

function Volumes({ stack, volumes }: { readonly stack: string } & Pick<Storage, "volumes">) {
  const places = volumes.map(({ name, pin }) => `${name}@${pin?.nodeId}`).join();
  const sizes = useJson(
    apiUrl(endpoints.listVolumes, { query: { all: true, size: true, stack } }),
    `${Math.floor(nowMs.value / VOLUME_SIZES_MS)} ${places}`,
  );
  const isLoading = sizes.data === undefined && sizes.error === undefined;
  return (
    <Panel title="Volumes">
      <Table
        label="Volumes"
        rows={byName(volumes)}
        keyOf={({ name }) => name}
        columns={{
          Volume: nameOf,
          Node: ({ pin }) => <VolumeLocation pin={pin} />,
          ...(volumes.some(({ standby }) => standby) && { Standby }),
          Size: ({ name }) =>
            isLoading ? "…" : <Size volume={sizes.data?.find(({ Name }) => Name === name)} />,
          "Used by": usersOf,
        }}
        noteOf={({ pin, standby }) =>
          pin?.move?.problem?.message ?? pin?.failure ?? standby?.problem
        }
      />
    </Panel>
  );
}

/** Shows a volume's size: the active copy if it is pinned, or else the copies on all nodes. */
function Size({ volume }: { readonly volume: PinnedVolumeJson | undefined }) {
  const { Node: pinned, Copies: copies = [] } = volume ?? {};
  const used = copies.filter(({ Node }) => pinned === undefined || Node.ID === pinned.ID);
  const known = used.flatMap(({ Bytes }) => Bytes ?? []);
  if (known.length === 0) return <Unknown />;
  const sum = sizeText(known.reduce((total, bytes) => total + bytes, 0));
  return <>{known.length < used.length ? `at least ${sum}` : sum}</>;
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

function Standby({ standby }: Pick<Storage["volumes"][number], "standby">) {
  if (standby === undefined) return <span class="muted">none</span>;
  const { state, copy, ageMs = 0, problem } = standby;
  return (
    <span class="words">
      {copy && <NodeLink id={copy.nodeId} />}
      {copy && <span>{formatDuration(ageMs)} old</span>}
      {state !== "fresh" && <span class={problem ? "badge bad" : "badge"}>{state}</span>}
    </span>
  );
}

function VolumeLocation({ pin }: { readonly pin: Pin }) {
  if (pin === undefined || pin.nodeId === "") return <span class="muted">not pinned</span>;
  const node = nodes.value.get(pin.nodeId);
  if (node === undefined) return <span class="badge bad">node removed</span>;
  const { move } = pin;
  return (
    <span class="words">
      <NodeLink id={node.id} />
      {nodeDisplayStatus(node) !== "ready" && <Badge word={nodeDisplayStatus(node)} />}
      {move !== undefined && (
        <span class="badge busy">
          moves to {nodeName(move.toNodeId)}, {sizeText(move.copiedBytes)} copied
        </span>
      )}
    </span>
  );
}

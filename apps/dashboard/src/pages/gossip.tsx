import type { GossipJson, NodeNameJson } from "@waggle/client";
import { gossip } from "../data/measurements.ts";
import { formatNumber, formatTime } from "../format.ts";
import { Badge, Panel, Stat } from "../parts/basics.tsx";
import { Table } from "../parts/table.tsx";

export function Gossip() {
  const data = gossip.value;
  if (data === undefined) return null;
  return (
    <>
      <Panel title="Members">
        <dl class="stats">
          <Stat label="Alive">{formatNumber(data.Members.Alive)}</Stat>
          <Stat label="Suspected" isProblem={data.Members.Suspect > 0}>
            {formatNumber(data.Members.Suspect)}
          </Stat>
          <Stat label="Dead" isProblem={data.Members.Dead > 0}>
            {formatNumber(data.Members.Dead)}
          </Stat>
          <Stat label="Left">{formatNumber(data.Members.Left)}</Stat>
        </dl>
      </Panel>
      {data.Health > 0 && (
        <p class="notice warn">
          This manager misses answers itself (health score {data.Health}). So it waits longer before
          it suspects others.
        </p>
      )}
      <Suspicions suspicions={data.Suspicions} />
    </>
  );
}

function Suspicions({ suspicions }: { readonly suspicions: GossipJson["Suspicions"] }) {
  const link = ({ ID, Hostname }: NodeNameJson) => (
    <a key={ID} href={`#/nodes/${ID}`}>
      {Hostname || ID}
    </a>
  );
  return (
    <Panel title="Suspicions">
      <Table
        label="Suspicions"
        rows={suspicions}
        keyOf={({ Node, StartedAt }) => `${Node.ID} ${StartedAt}`}
        empty="This manager has heard of no suspicion since its start."
        columns={{
          Time: ({ StartedAt }) => formatTime(StartedAt),
          Node: ({ Node }) => link(Node),
          "Suspected by": ({ SuspectedBy }) => SuspectedBy && link(SuspectedBy),
          "Confirmed by": ({ ConfirmedBy }) =>
            ConfirmedBy.length === 0 ? undefined : (
              <span class="words">{ConfirmedBy.map(link)}</span>
            ),
          Outcome: ({ Outcome, StartedAt, EndedAt }) => (
            <>
              <Badge word={Outcome} />
              {EndedAt !== null && (
                <span class="muted"> after {((EndedAt - StartedAt) / 1000).toFixed(1)} s</span>
              )}
            </>
          ),
          Why: ({ Why }) => <span class="long">{Why}</span>,
        }}
      />
    </Panel>
  );
}

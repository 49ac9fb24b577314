import type { ExplanationJson, FindingJson } from "@waggle/engine-api";
import { useJson } from "../data/use-json.ts";
import { formatTime } from "../format.ts";
import { ErrorText, Panel } from "./basics.tsx";

/** What `swarm-node explain` says about an object. `path` is like `services/ID`. */
export function Explanation(props: { readonly path: string; readonly revision: string }) {
  const { data, error } = useJson<ExplanationJson>(`/api/${props.path}/explain`, props.revision);
  return (
    <Panel title="Why">
      <ErrorText error={error} />
      {data !== undefined && <p>{data.Summary}</p>}
      <Findings findings={data?.Findings ?? []} />
    </Panel>
  );
}

export function Findings({ findings }: { readonly findings: readonly FindingJson[] }) {
  return (
    <>
      {findings.map(({ Severity, Text, Time, Details, Advice, Related }, index) => (
        <div key={index} class={Severity === "problem" ? "finding bad" : "finding"}>
          <p>
            <strong>{Text}</strong> {Time !== null && <time>{formatTime(Date.parse(Time))}</time>}
          </p>
          {Details.map((line, at) => (
            <p key={at}>{line}</p>
          ))}
          {Advice.map((line, at) => (
            <p key={at} class="advice">
              {line
                .split("`")
                .map((part, place) => (place % 2 === 0 ? part : <code key={place}>{part}</code>))}
            </p>
          ))}
          <p class="words">
            {Related.map(({ Kind, ID, Name }) => (
              <a key={ID} href={`#/${Kind}s/${ID}`}>
                {Name}
              </a>
            ))}
          </p>
        </div>
      ))}
    </>
  );
}

import { endpoints } from "@waggle/client/internal/endpoints";
import { shortenImages } from "@waggle/client/internal/images";
import type { StackRow } from "@waggle/node/internal/dashboard";
import { apiUrl } from "../data/endpoints.ts";
import { shortName } from "../data/swarm.ts";
import { useJson } from "../data/use-json.ts";
import { count } from "../format.ts";
import { Bar, ErrorText } from "../parts/basics.tsx";
import { Source } from "../parts/source.tsx";
import { Origin } from "./stack-revisions.tsx";

/**
 * The deployment in progress: a step for each service, in the order in which they depend on each
 * other.
 */
export function Deployment(props: { readonly stack: StackRow; readonly revision: string }) {
  const { name, revision } = props.stack;
  const { data, error } = useJson(
    apiUrl(endpoints.inspectStack, { params: { id: name } }),
    props.revision,
  );
  const steps = data?.Revision.Number === revision.number ? data.Services : [];
  const done = steps.filter(({ State }) => State === "ready").length;
  return (
    <section class="panel update" aria-label="Deployment">
      <div class="words">
        <h2>Deploying revision {revision.number}</h2>
        <span class="muted">
          <Origin revision={revision} />
        </span>
        {steps.length > 0 && (
          <span class="buttons muted">
            {done} of {count(steps.length, "step")} done
          </span>
        )}
      </div>
      <Source source={revision.source} />
      <Bar share={done / Math.max(1, steps.length)} tone="busy" />
      <ErrorText error={error} />
      <ol class="steps" tabIndex={0}>
        {steps.map(({ Name: service, ID: id, State: state, Message: message }) => (
          <li key={service} class={state}>
            <span class="mark" role="img" aria-label={state} />
            <strong>
              {id === undefined ? (
                shortName(service, name)
              ) : (
                <a href={`#/services/${id}`}>{shortName(service, name)}</a>
              )}
            </strong>
            <span>{shortenImages(message)}</span>
          </li>
        ))}
      </ol>
    </section>
  );
}

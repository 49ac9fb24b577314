import type { FindingJson } from "@waggle/client";
import { endpoints } from "@waggle/client/internal/endpoints";
import { shortenImages } from "@waggle/client/internal/images";
import { apiUrl } from "../data/endpoints.ts";
import { useJson } from "../data/use-json.ts";
import { formatTime } from "../format.ts";
import { LastOutput } from "../logs/last-output.tsx";
import { ErrorText, Panel, WithCode } from "./basics.tsx";

/** Matches the advice to read a task's logs, which the page shows inline. */
const READ_OUTPUT = /`swarm-node service logs (\w{25})`/;

const EXPLAIN = {
  service: endpoints.explainService,
  task: endpoints.explainTask,
  node: endpoints.explainNode,
  stack: endpoints.explainStack,
};

/** Shows the output of `swarm-node explain` for an object. */
export function Explanation(props: {
  readonly kind: keyof typeof EXPLAIN;
  readonly id: string;
  /** A refetch key: the explanation is reloaded whenever it changes. */
  readonly revision: string | number;
  /** Whether the user may read the output of the object's tasks. */
  readonly showsOutput: boolean;
}) {
  const url = apiUrl(EXPLAIN[props.kind], { params: { id: props.id } });
  const { data, error } = useJson(url, props.revision);
  // Routes that work have their own table.
  const findings = data?.Findings.filter(
    ({ Cause, Severity }) => Cause !== "route" || Severity === "problem",
  );
  return (
    <Panel title="Why">
      <ErrorText error={error} />
      {data !== undefined && <p>{data.Summary}</p>}
      <Findings findings={findings ?? []} showsOutput={props.showsOutput} />
    </Panel>
  );
}

/**
 * Lists findings. Only the first failure shows its output, which costs a request to a node. The
 * others link to their tasks.
 */
export function Findings(props: {
  readonly findings: readonly FindingJson[];
  readonly showsOutput?: boolean;
}) {
  const taskOf = ({ Advice }: FindingJson) => READ_OUTPUT.exec(Advice.join())?.[1];
  const first =
    props.showsOutput === true &&
    props.findings.find((each) => each.Severity === "problem" && taskOf(each) !== undefined);
  return (
    <>
      {props.findings.map((finding, index) => (
        <Finding
          key={index}
          finding={finding}
          outputOf={finding === first ? taskOf(finding) : undefined}
        />
      ))}
    </>
  );
}

function Finding(props: { readonly finding: FindingJson; readonly outputOf: string | undefined }) {
  const { Severity, Text, Time, Details, Advice, Related } = props.finding;
  return (
    <div class={Severity === "problem" ? "finding bad" : "finding"}>
      <p>
        <strong>{shortenImages(Text)}</strong>{" "}
        {Time !== null && <time>{formatTime(Date.parse(Time))}</time>}
      </p>
      {Details.map((line, at) => (
        <p key={at}>{shortenImages(line)}</p>
      ))}
      {props.outputOf !== undefined && <LastOutput taskId={props.outputOf} />}
      {Advice.filter((line) => !READ_OUTPUT.test(line)).map((line, at) => (
        <p key={at} class="advice">
          <WithCode text={line} />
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
  );
}

import type { PlanJson, StackPlanJson } from "@waggle/client";
import { count } from "../format.ts";
import { Findings } from "../parts/explanation.tsx";
import { Source } from "../parts/source.tsx";
import { Table } from "../parts/table.tsx";

const STEPS = [
  ["Pending", "would not fit", "bad"],
  ["Stop", "stops", "warn"],
  ["Start", "starts", "good"],
] as const;

export function Plan({ plan }: { readonly plan: PlanJson }) {
  const steps = STEPS.flatMap(([list, step, tone]) =>
    plan[list].map(({ Name: name, Node }, index) => {
      const node = list === "Pending" ? "–" : Node?.Hostname;
      return { name, step, tone, node, key: `${list} ${index}` };
    }),
  );
  return (
    <>
      <Findings findings={plan.Problems} />
      {steps.length > 0 && (
        <Table
          label="Affected tasks"
          rows={steps}
          keyOf={({ key }) => key}
          columns={{
            Task: ({ name }) => name,
            Effect: ({ step, tone }) => <span class={`badge ${tone}`}>{step}</span>,
            Node: ({ node }) => node,
          }}
        />
      )}
      {plan.Notes.map((note) => (
        <p key={note} class="muted">
          {note}
        </p>
      ))}
    </>
  );
}

const ACTION_TONES = { create: "good", update: "busy", run: "busy", remove: "bad" };

export function StackPlan({ plan }: { readonly plan: StackPlanJson }) {
  const { Number: number, Source: source } = plan.Restores ?? {};
  return (
    <>
      {number !== undefined && <p>It restores revision {number}.</p>}
      <Source
        source={source && { commit: source.Commit, isClean: source.Clean, message: source.Message }}
      />
      <Table
        label="Planned changes"
        rows={plan.Changes}
        keyOf={({ Kind, Name }) => `${Kind} ${Name}`}
        columns={{
          Object: ({ Kind, Name }) => (
            <>
              <span class="muted">{Kind}</span> {Name}
            </>
          ),
          Action: ({ Action }) => <span class={`badge ${ACTION_TONES[Action]}`}>{Action}</span>,
          Changes: ({ Details }) =>
            Details.length === 0 ? undefined : <span class="long">{Details.join(", ")}</span>,
          Replaces: ({ Restarts }) => (Restarts === 0 ? undefined : count(Restarts, "task")),
        }}
      />
      {plan.Hazards?.map(({ Code, Message }) => (
        <p key={Message} class="notice bad">
          {Message}{" "}
          <label class="words">
            <input type="checkbox" required /> Accept {Code}
          </label>
        </p>
      ))}
      {plan.Warnings.map((warning) => (
        <p key={warning} class="notice warn">
          {warning}
        </p>
      ))}
    </>
  );
}

import type { JobJson, JobRunJson } from "@waggle/client";
import { endpoints } from "@waggle/client/internal/endpoints";
import type { ServiceRow } from "@waggle/node/internal/dashboard";
import { runNow } from "../actions/actions.ts";
import { ActionButton } from "../actions/dialog.tsx";
import { mayDeploy } from "../data/access.ts";
import { apiUrl } from "../data/endpoints.ts";
import { useJson } from "../data/use-json.ts";
import { formatDuration, formatTime } from "../format.ts";
import { Age, Badge, ErrorText, Panel, ServiceLink } from "./basics.tsx";
import { Table } from "./table.tsx";

/**
 * Loads scheduled jobs. Every run changes its service, so they reload only when a service changes.
 */
function useJobs(services: readonly ServiceRow[]) {
  const { data, error } = useJson(
    apiUrl(endpoints.listJobs, {}),
    services.map(({ version }) => version).join(),
  );
  return { jobs: data?.filter(({ ID }) => services.some(({ id }) => id === ID)), error };
}

/** The scheduled jobs of a stack. */
export function Schedules({ services }: { readonly services: readonly ServiceRow[] }) {
  const { jobs = [], error } = useJobs(services);
  return (
    <Panel title="Schedules">
      <ErrorText error={error} />
      <Table
        label="Schedules"
        rows={jobs}
        keyOf={({ ID }) => ID}
        columns={{
          Job: ({ ID }) => <ServiceLink id={ID} isShort />,
          "Last run": ({ LastRun: run }) =>
            run === undefined ? (
              <span class="badge">none yet</span>
            ) : (
              <>
                <Badge word={run.State} /> <Age ms={Date.parse(run.StartedAt ?? "")} />
              </>
            ),
          Schedule: (job) => <Schedule job={job} />,
          Next: ({ NextRunAt: next }) => next && <Age ms={Date.parse(next)} />,
          Actions: ({ ID: id, Name: name, Stack: stack, LastRun: run }) =>
            mayDeploy(stack) ? (
              <span class="actions">
                {run && logsOf(run)}
                <ActionButton action={runNow({ id, name })}>Run now</ActionButton>
              </span>
            ) : undefined,
        }}
        noteOf={({ LastRun: run }) => run?.Message}
      />
    </Panel>
  );
}

/** The schedule and the runs of one job. */
export function Runs({ service }: { readonly service: ServiceRow }) {
  const [job] = useJobs([service]).jobs ?? [];
  const { data = [], error } = useJson(
    apiUrl(endpoints.listJobRuns, { params: { id: service.id } }),
    service.version,
  );
  const timeOf = (run: JobRunJson): number => Date.parse(run.StartedAt ?? run.ScheduledAt ?? "");
  return (
    <Panel title="Runs">
      {job !== undefined && (
        <p>
          <Schedule job={job} />
          {job.NextRunAt !== undefined && (
            <>
              . The next run is <Age ms={Date.parse(job.NextRunAt)} />.
            </>
          )}
        </p>
      )}
      <ErrorText error={error} />
      <Table
        label="Runs"
        rows={data.toSorted((a, b) => timeOf(b) - timeOf(a))}
        keyOf={(run) => String(run.Number ?? run.ScheduledAt)}
        empty={job === undefined ? "" : "It has not run yet."}
        columns={{
          Time: (run) => formatTime(timeOf(run)),
          State: ({ State }) => <Badge word={State} />,
          "Started by": ({ ScheduledAt }) =>
            ScheduledAt === undefined ? "a user" : "the schedule",
          Took: ({ DurationMs: ms }) => (ms === undefined ? undefined : formatDuration(ms)),
          Actions: (run) => (mayDeploy(service.stack) ? logsOf(run) : undefined),
        }}
        noteOf={({ Message }) => Message}
      />
    </Panel>
  );
}

function Schedule({ job: { Schedule: schedule } }: { readonly job: JobJson }) {
  return (
    <>
      <code>{schedule.Cron}</code> <span class="muted">{schedule.TimeZone}</span>
    </>
  );
}

function logsOf({ TaskIDs: ids }: JobRunJson) {
  const id = ids.at(-1);
  return id && <a href={`#/tasks/${id}/logs`}>Logs</a>;
}

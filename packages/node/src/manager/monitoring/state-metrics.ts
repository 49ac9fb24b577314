import type { Node, ObjectKind, Service, SwarmStore } from "@waggle/swarm-state";
import { clusterOf, conditionsOf, hostnameOf, mayComplete } from "@waggle/swarm-state/internal";
import {
  byLabel,
  counter,
  type MetricFamily,
  gauge,
  type MetricSample,
  seconds,
} from "../../base/metrics-registry.ts";
import { httpsMetrics } from "./https-metrics.ts";
import { jobMetrics } from "./job-metrics.ts";
import { backupMetrics } from "./backup-metrics.ts";
import { standbyMetrics } from "./standby-metrics.ts";
import { countTasks, type ServiceCounts } from "./task-counts.ts";

type Store = Pick<SwarmStore, "view" | "subscribe">;

const KINDS: readonly ObjectKind[] = ["node", "service", "task", "network", "secret", "config"];

/** Metrics of this manager's copy of the state. */
export function storeMetrics(store: Store): MetricFamily[] {
  let changes = 0;
  store.subscribe((event) => void (changes += event.changes.length));
  return [
    gauge("store_objects", "Objects in the state", () =>
      byLabel(
        "kind",
        KINDS.map((kind) => [kind, store.view().count(kind)]),
      ),
    ),
    counter(
      "store_changes_total",
      "Changes of objects that this manager has applied",
      () => changes,
    ),
  ];
}

/**
 * Metrics of the whole swarm. They have values only on the leader, so that each is scraped once.
 */
export function swarmMetrics(
  store: Store,
  isLeader: () => boolean,
  now: () => number,
): MetricFamily[] {
  return [
    ...serviceMetrics(store),
    ...jobMetrics(store),
    ...standbyMetrics(store, now),
    ...backupMetrics(store, now),
    ...nodeMetrics(store),
    ...httpsMetrics(store, now),
  ].map((family) => ({
    ...family,
    samples: () => (isLeader() ? family.samples() : []),
  }));
}

function serviceMetrics(store: Store): MetricFamily[] {
  const tasks = countTasks(store);
  function* each(): Generator<readonly [Service, Readonly<ServiceCounts>]> {
    // A copy, because the state can change during a scrape.
    for (const [id, counts] of [...tasks]) {
      const service = store.view().get("service", id);
      if (service !== undefined) yield [service, counts];
    }
  }
  const perService = (
    read: (service: Service, counts: Readonly<ServiceCounts>) => number | undefined,
  ) =>
    function* (): Generator<MetricSample> {
      for (const [service, counts] of each()) {
        const value = read(service, counts);
        if (value !== undefined) yield { labels: { service: service.spec.name }, value };
      }
    };
  return [
    gauge(
      "service_tasks",
      "Stored tasks by observed state; states without tasks are left out",
      function* () {
        for (const [{ spec }, { states }] of each()) {
          for (const [state, value] of Object.entries(states)) {
            if (value > 0) yield { labels: { service: spec.name, state }, value };
          }
        }
      },
    ),
    gauge(
      "service_replicas_desired",
      "Tasks that should run; jobs have no value",
      perService(desiredReplicas),
    ),
    gauge(
      "service_replicas_running",
      "Tasks that run and should run",
      perService((_service, { running }) => running),
    ),
    counter(
      "service_task_failures_total",
      "Tasks that failed or were rejected",
      perService((_service, { failures }) => failures),
    ),
    gauge(
      "service_update_paused",
      "1 if an update or rollback was paused after failures, else 0",
      perService(({ updateStatus }) => Number(updateStatus?.state.endsWith("paused") === true)),
    ),
  ];
}

function desiredReplicas(
  { spec }: Service,
  { wanted }: Readonly<ServiceCounts>,
): number | undefined {
  const { mode } = spec;
  // A replica that has completed wants no task.
  if (mode.type === "replicated") return mayComplete(spec) ? wanted : mode.replicas;
  return mode.type === "global" ? wanted : undefined;
}

function nodeMetrics(store: Store): MetricFamily[] {
  const sampleOf = (node: Node): MetricSample => ({
    labels: {
      node_id: node.id,
      hostname: hostnameOf(node),
      role: node.spec.role,
      availability: node.spec.availability,
    },
    value: Number(node.status.state === "ready"),
  });
  return [
    gauge("node_ready", "1 if the node is ready, else 0", function* () {
      for (const node of [...store.view().list("node")]) yield sampleOf(node);
    }),
    gauge("node_condition", "1 for each kind of problem that a node reports", function* () {
      for (const node of [...store.view().list("node")]) {
        for (const kind of new Set(conditionsOf(node).map((condition) => condition.kind))) {
          yield { labels: { node_id: node.id, hostname: hostnameOf(node), kind }, value: 1 };
        }
      }
    }),
    gauge("root_certificate_expiry_timestamp_seconds", "End of the swarm's root certificate", () =>
      seconds(clusterOf(store.view())?.authority?.root.notAfterMs),
    ),
  ];
}

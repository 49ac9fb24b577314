import { parseOwnCertificate } from "../protocols/certificates/own-certificate.ts";
import { METRICS_COLLECT_TIMEOUT_MS } from "../task-networks/limits.ts";
import type { NodeState } from "../membership/node-state.ts";
import type { NodeContext } from "../base/context.ts";
import { counter, type MetricFamily, gauge, seconds } from "../base/metrics-registry.ts";
import { createSpaceMeter } from "../system/disk-space.ts";

type Context = Pick<NodeContext, "hostname" | "program" | "dataDirectory">;

/**
 * Returns a function that lists the metrics of the node and of all parts that it runs at that time.
 */
export function nodeMetrics(context: Context, state: NodeState): () => Promise<MetricFamily[]> {
  const disk = diskMetrics(context.dataDirectory);
  const own = [...membershipMetrics(context, state), ...processMetrics()];
  return async () => [...own, ...(await disk()), ...((await state.member?.metrics()) ?? [])];
}

function membershipMetrics({ hostname, program }: Context, state: NodeState): MetricFamily[] {
  const certificate = () => {
    const credentials = state.member?.identity.credentials;
    return credentials && parseOwnCertificate(credentials);
  };
  const role = (): string => {
    if (state.locked !== undefined) return "manager";
    if (state.member === undefined) return "none";
    return state.member.identity.manager === undefined ? "worker" : "manager";
  };
  return [
    gauge("node_info", "Always 1; the labels describe this node", () => {
      const nodeId = (state.member?.identity ?? state.locked)?.nodeId ?? "";
      return [
        { labels: { node_id: nodeId, hostname, role: role(), version: program.version }, value: 1 },
      ];
    }),
    gauge("node_locked", "1 if this manager waits for the unlock key, else 0", () =>
      Number(state.locked !== undefined),
    ),
    gauge("certificate_start_timestamp_seconds", "Start of this node's certificate", () =>
      seconds(certificate()?.notBeforeMs),
    ),
    gauge("certificate_expiry_timestamp_seconds", "End of this node's certificate", () =>
      seconds(certificate()?.notAfterMs),
    ),
  ];
}

function processMetrics(): MetricFamily[] {
  return [
    gauge("process_start_time_seconds", "Start of the process", () =>
      seconds(performance.timeOrigin),
    ),
    gauge("process_resident_memory_bytes", "Resident memory of the process", () =>
      process.memoryUsage.rss(),
    ),
    counter("process_cpu_seconds_total", "Processor time of the process", () => {
      const { user, system } = process.cpuUsage();
      return (user + system) / 1e6;
    }),
    counter("event_loop_busy_seconds_total", "Time in which the event loop was not idle", () =>
      seconds(performance.eventLoopUtilization().active),
    ),
  ];
}

/** Creates a collector of disk metrics. A hung disk yields no values. */
function diskMetrics(directory: string): () => Promise<MetricFamily[]> {
  const measure = createSpaceMeter(METRICS_COLLECT_TIMEOUT_MS);
  return async () => {
    const disk = await measure([directory]);
    return [
      gauge(
        "disk_size_bytes",
        "Size of the file system with the data directory",
        () => disk?.TotalBytes,
      ),
      gauge("disk_free_bytes", "Free space on that file system", () => disk?.FreeBytes),
    ];
  };
}

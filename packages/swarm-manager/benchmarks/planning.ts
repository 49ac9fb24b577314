/**
 * Measures what it costs the leader to place many tasks, and to plan small changes beside them.
 *
 *   pnpm --filter @waggle/swarm-manager bench [TASKS…]
 */
import { measurePlanning } from "./measure-planning.ts";

const given = process.argv.slice(2).map(Number);
const rows: Record<string, string>[] = [];
for (const tasks of given.length > 0 ? given : [1_000, 10_000, 100_000]) {
  for (const tasksPerService of [Math.min(tasks, 100), tasks]) {
    const figures = await measurePlanning(tasks, { tasksPerService });
    const { oneReplicaMore, oneReplicaLess, oneTaskFailed, oneNodeDrained, lists } = figures;
    rows.push({
      tasks: `${tasks.toLocaleString("en")}, ${tasksPerService.toLocaleString("en")} per service`,
      "placed, s": (figures.placedMs / 1000).toFixed(1),
      "reported, s": (figures.reportedMs / 1000).toFixed(1),
      "bytes per task": figures.bytesPerTask.toFixed(0),
      "+1 replica, ms": oneReplicaMore.sum.toFixed(2),
      "-1 replica, ms": oneReplicaLess.sum.toFixed(2),
      "task failed, ms": oneTaskFailed.sum.toFixed(2),
      "node drained, ms": oneNodeDrained.sum.toFixed(2),
      "page, ms": lists.pageMs.toFixed(2),
      "filtered, ms": lists.filteredMs.toFixed(2),
      "pause of a full list, ms": lists.allPauseMs.toFixed(1),
      "pause of a restore, ms": figures.restorePauseMs.toFixed(0),
      "longest hold, ms": figures.longestHoldMs.toFixed(0),
    });
  }
}
console.table(rows);

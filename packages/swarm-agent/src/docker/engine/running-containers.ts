import type { RunningContainer, StepOptions } from "../../executor.ts";
import { NODE_LABEL, TASK_LABEL } from "../labels.ts";
import type { EngineClient } from "./client.ts";
import { labelsOf } from "./container.ts";
import { toStepError } from "./errors.ts";
import { at, listAt, textAt } from "./json.ts";

/** Includes paused and restarting containers. @throws ExecutorError. */
export async function listRunningContainers(
  engine: EngineClient,
  nodeId: string,
  { signal }: StepOptions,
): Promise<readonly RunningContainer[]> {
  const answer = await engine
    .call("GET", "/containers/json", { signal })
    .catch((error: unknown) => {
      throw toStepError(error, "temporary", "listing containers failed: ");
    });
  return listAt(answer).map((item) => {
    const labels = Object.fromEntries(labelsOf(item, "Labels"));
    // Links give a container further names, such as `/web/db`.
    const name = listAt(item, "Names").find((each) => String(each).lastIndexOf("/") <= 0);
    return {
      name: typeof name === "string" ? name.replace("/", "") : textAt(item, "Id"),
      taskId: labels[NODE_LABEL] === nodeId ? labels[TASK_LABEL] : undefined,
      labels,
      mounts: listAt(item, "Mounts").flatMap(mountOf),
    };
  });
}

function mountOf(mount: unknown): RunningContainer["mounts"] {
  const type = textAt(mount, "Type");
  if (type !== "volume" && type !== "bind") return [];
  const source = textAt(mount, type === "volume" ? "Name" : "Source");
  return [{ type, source, readOnly: at(mount, "RW") === false }];
}

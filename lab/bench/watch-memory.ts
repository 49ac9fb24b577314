import { readFile, writeFile } from "node:fs/promises";

/** Returns a function for the greatest growth of a process's memory since this call, in MB. */
export async function watchMemory(pid: number): Promise<() => Promise<number>> {
  const read = async (field: string): Promise<number> => {
    const status = await readFile(`/proc/${pid}/status`, "utf8");
    return Number(new RegExp(`${field}:\\s*(\\d+)`).exec(status)?.[1]) / 1024;
  };
  // Resets the peak.
  await writeFile(`/proc/${pid}/clear_refs`, "5");
  const before = await read("VmRSS");
  return async () => Math.round((await read("VmHWM")) - before);
}

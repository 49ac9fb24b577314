import type { DeployEvent } from "@waggle/deploy";
import type { CliIo } from "../io/cli-io.ts";
import { createLiveLines, type LiveLines, type TerminalSize } from "../io/live-lines.ts";
import { createProgressPrinter, renderEvent } from "./progress.ts";

/** The states of services that a short terminal leaves out, the last one first. */
const LESS_URGENT = ["waiting", "ready"];

/**
 * Runs `work`, and shows the events that it emits. A terminal has one live line for each build,
 * upload and service, below the plan, warnings and errors. Other outputs get a line for each event.
 */
export async function withProgress<T>(
  stack: string,
  io: CliIo,
  work: (emit: (event: DeployEvent) => void) => Promise<T>,
): Promise<T> {
  if (io.terminalSize === undefined) return work(createProgressPrinter(stack, io));
  const progress = new LiveProgress(stack, io, io.terminalSize);
  try {
    return await work((event) => progress.emit(event));
  } finally {
    progress.end();
  }
}

class LiveProgress {
  readonly #stack: string;
  readonly #size: () => TerminalSize;
  readonly #live: LiveLines;
  readonly #print: (event: DeployEvent) => void;
  /** The lines of builds and uploads, by their subject. */
  readonly #transfers = new Map<string, string>();
  readonly #services = new Map<string, { readonly line: string; readonly rank: number }>();

  constructor(stack: string, io: CliIo, size: () => TerminalSize) {
    this.#stack = stack;
    this.#size = size;
    this.#live = createLiveLines(io.err, size);
    const { print } = this.#live;
    this.#print = createProgressPrinter(stack, { ...io, out: print, err: print });
  }

  emit(event: DeployEvent): void {
    const transfer = transferOf(event);
    if (transfer !== undefined) this.#transfers.set(transfer, this.#lineOf(event));
    else if (event.type === "service") {
      const { Name: name, State: state } = event.service;
      const line = this.#lineOf(event);
      if (line !== "") this.#services.set(name, { line, rank: LESS_URGENT.indexOf(state) });
    } else {
      this.#dropOutdated(event);
      this.#print(event);
    }
    this.#redraw();
  }

  /** Prints the last line of each service in full, and removes the live lines. */
  end(): void {
    const text = Array.from(this.#services.values(), ({ line }) => `${line}\n`).join("");
    this.#clear();
    this.#live.print(text);
  }

  #dropOutdated(event: DeployEvent): void {
    // The lines before a plan may be those of another deployment, which this one has waited for.
    if (event.type === "planned" || event.type === "submitted") this.#clear();
    // A question may follow.
    if (event.type === "hazard") this.#clear();
    if (event.type === "service-failed") this.#services.delete(event.service);
    if (event.type === "rolling-back") this.end();
  }

  #clear(): void {
    this.#transfers.clear();
    this.#services.clear();
    this.#redraw();
  }

  #redraw(): void {
    const services = [...this.#services.values()];
    // A terminal that is too short leaves out the last lines.
    if (services.length >= this.#size().rows) services.sort((a, b) => a.rank - b.rank);
    this.#live.show([...this.#transfers.values(), ...services.map(({ line }) => line)]);
  }

  #lineOf(event: DeployEvent): string {
    return renderEvent(this.#stack, event, true).trimEnd();
  }
}

/** The subject of an event that only reports how far a build or an upload is. */
function transferOf(event: DeployEvent): string | undefined {
  if (event.type === "importing") {
    return event.volume.Move?.Problem === undefined ? event.volume.Name : undefined;
  }
  if ("fill" in event) return event.fill.folder.name;
  return "source" in event && event.type !== "build-failed" ? event.source : undefined;
}

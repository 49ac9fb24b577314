import { runPasswordProcess } from "../http/routing/password-process.ts";
import type { RelaySettings } from "../options.ts";
import { runPrimary } from "./primary.ts";
import { runWorker } from "./worker.ts";

/** The first message to a new process. */
type Start =
  | { readonly role: "primary"; readonly settings: RelaySettings }
  | { readonly role: "worker"; readonly command: RelaySettings["command"] }
  | { readonly role: "passwords" };

/** Makes this process a part of a relay. Call it only in the program of the option `command`. */
export function runRelay(): void {
  process.once("message", (start: Start) => {
    if (start.role === "primary") runPrimary(start.settings);
    else if (start.role === "worker") runWorker(start.command);
    else void runPasswordProcess();
  });
}

import { execFile } from "node:child_process";

const ANSWER_TIMEOUT_MS = 2_000;

/** Whether systemd stops the node because it shuts the machine down. The tasks then end too. Never rejects. */
export function isMachineStopping(env: NodeJS.ProcessEnv): Promise<boolean> {
  if (env["INVOCATION_ID"] === undefined) return Promise.resolve(false);
  return new Promise((resolve) => {
    // The exit code is 0 only for the state `running`.
    execFile("systemctl", ["is-system-running"], { env, timeout: ANSWER_TIMEOUT_MS }, (_, state) =>
      resolve(state.trim() === "stopping"),
    );
  });
}

import { once } from "node:events";
import { setTimeout as sleep } from "node:timers/promises";
import type { Docker } from "./docker.ts";
import { IMAGE, serviceCreate, withService } from "./service-create.ts";
import { serviceUpdate } from "./service-update.ts";
import { expectAt, prints, type Trial, type Trials } from "./trial.ts";

/**
 * Runs a command on a service with one running task, and expects a text. `SERVICE` stands for it.
 */
function shows(words: readonly string[], expected: RegExp): Trial {
  return (docker) =>
    withService(docker, ["--label", "trial=yes"], async (id) => {
      await untilRunning(docker, id);
      const filled = words.map((word) => word.replace("SERVICE", id));
      await prints(["service", ...filled], expected)(docker);
    });
}

const RUNNING_TIMEOUT_MS = 60_000;

export async function untilRunning(docker: Docker, id: string): Promise<void> {
  const deadline = performance.now() + RUNNING_TIMEOUT_MS;
  let states = "";
  while (performance.now() < deadline) {
    states = await docker.run(
      "service",
      "ps",
      "--no-trunc",
      "--format",
      "{{.CurrentState}} {{.Error}}",
      id,
    );
    if (/^Running /m.test(states)) return;
    await sleep(200);
  }
  throw new Error(`no task runs: ${states}`);
}

/** Expects a text in the log of a service that prints two lines. */
function logs(words: readonly string[], expected: RegExp): Trial {
  return async (docker) => {
    const name = docker.newName();
    const command = ["sh", "-c", "echo first; echo second; sleep 1000"];
    await docker.run(
      ...["service", "create", "--detach", "--no-resolve-image", "--name", name, IMAGE],
      ...command,
    );
    try {
      const deadline = performance.now() + RUNNING_TIMEOUT_MS;
      await untilRunning(docker, name);
      while (!(await docker.run("service", "logs", name)).includes("second")) {
        if (performance.now() > deadline) throw new Error("the service has no output");
        await sleep(200);
      }
      await prints(["service", "logs", ...words, name], expected)(docker);
    } finally {
      await docker.run("service", "rm", name);
    }
  };
}

/** Follows the log of a service until the service is removed, which ends the command. */
const follow: Trial = async (docker) => {
  const name = docker.newName();
  const command = ["sh", "-c", "while sleep 0.2; do echo still here; done"];
  await docker.run(
    ...["service", "create", "--detach", "--no-resolve-image", "--name", name, IMAGE],
    ...command,
  );
  await untilRunning(docker, name);
  const printed = new AbortController();
  const words = ["service", "logs", "--follow", "--tail", "0", name];
  const following = docker.runWith({ onOutput: () => printed.abort() }, ...words);
  await Promise.race([once(printed.signal, "abort"), following]);
  await docker.run("service", "rm", name);
  if (!(await following).includes("still here")) throw new Error("no new line was printed");
};

/** Scales or rolls back a service, and expects a value in its spec. */
function changes(words: readonly string[], path: string, expected: unknown): Trial {
  return (docker) =>
    withService(docker, ["--replicas", "0", "--update-monitor", "100ms"], async (id) => {
      await docker.run("service", "update", "--detach", "--env-add", "A=1", id);
      await docker.run("service", ...words.map((word) => word.replace("SERVICE", id)));
      expectAt(await docker.inspect("service", id), path, expected);
    });
}

const ENV = "Spec.TaskTemplate.ContainerSpec.Env";
const REPLICAS = "Spec.Mode.Replicated.Replicas";

/** Trials of `docker service`. */
export const serviceTrials: Readonly<Record<string, Trials>> = {
  "service create": serviceCreate,
  "service update": serviceUpdate,
  "service inspect": {
    "": shows(["inspect", "SERVICE"], /"Name": "trial-/),
    "--format": shows(["inspect", "--format", "{{.Spec.Labels.trial}}", "SERVICE"], /^yes\n$/),
    "--pretty": shows(["inspect", "--pretty", "SERVICE"], /Service Mode:\s+Replicated/),
  },
  "service logs": {
    "": logs([], /\| first\n[^]*\| second\n/),
    "--details": logs(["--details"], /\| +first/),
    "--follow": follow,
    "--no-resolve": logs(["--no-resolve"], /^[0-9a-z]{25}\S* +\| first/m),
    "--no-task-ids": logs(["--no-task-ids"], /^trial-\d+\.1@\S+ +\| first/m),
    "--no-trunc": logs(["--no-trunc"], /^trial-\d+\.1\.[0-9a-z]{25}@/m),
    "--raw": logs(["--raw"], /^first\nsecond\n$/),
    "--since": logs(["--since", "1h"], /first/),
    "--tail": logs(["--tail", "1", "--raw"], /^second\n$/),
    "--timestamps": logs(["--timestamps"], /^\d{4}-\d\d-\d\dT[\d:.]+Z /m),
  },
  "service ls": {
    "": shows(["ls"], /trial-\d+ +replicated +1\/1 /),
    "--filter": shows(["ls", "--filter", "label=trial=no", "--quiet"], /^$/),
    "--format": shows(["ls", "--format", "{{.Replicas}}"], /^1\/1$/m),
    "--quiet": shows(["ls", "--quiet"], /^[0-9a-z]{12}$/m),
  },
  "service ps": {
    "": shows(["ps", "SERVICE"], /trial-\d+\.1 .*Running/),
    "--filter": shows(["ps", "--filter", "desired-state=shutdown", "--quiet", "SERVICE"], /^$/),
    "--format": shows(["ps", "--format", "{{.DesiredState}}", "SERVICE"], /^Running\n$/),
    "--no-resolve": shows(
      ["ps", "--no-resolve", "--format", "{{.Node}}", "SERVICE"],
      /^[0-9a-z]{25}\n$/,
    ),
    "--no-trunc": shows(["ps", "--no-trunc", "--format", "{{.ID}}", "SERVICE"], /^[0-9a-z]{25}\n$/),
    "--quiet": shows(["ps", "--quiet", "SERVICE"], /^[0-9a-z]+\n$/),
  },
  "service rm": {
    "": async (docker) => {
      let removed = "";
      await withService(docker, ["--replicas", "0"], (id) => {
        removed = id;
        return Promise.resolve();
      });
      await prints(["service", "ls", "--quiet", "--filter", `id=${removed}`], /^$/)(docker);
    },
  },
  "service rollback": {
    "": changes(["rollback", "SERVICE"], ENV, undefined),
    "--detach": changes(["rollback", "--detach", "SERVICE"], ENV, undefined),
    "--quiet": changes(["rollback", "--quiet", "SERVICE"], ENV, undefined),
  },
  "service scale": {
    "": changes(["scale", "SERVICE=1"], REPLICAS, 1),
    "--detach": changes(["scale", "--detach", "SERVICE=2"], REPLICAS, 2),
  },
};

import { writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Docker } from "./docker.ts";
import { IMAGE } from "./service-create.ts";
import { untilRunning } from "./services.ts";
import { prints, type Trial, type Trials } from "./trial.ts";

/** Writes a file with services of this name. */
function writeStack(docker: Docker, ...services: readonly string[]): string {
  const path = join(docker.directory, `${docker.newName()}.yaml`);
  const lines = services.map(
    (name) => `  ${name}:\n    image: ${IMAGE}\n    command: sleep 1000\n`,
  );
  writeFileSync(path, `version: "3.8"\nservices:\n${lines.join("")}`);
  return path;
}

/** Deploys a stack with the service `web`, and removes it after the check. */
function withStack(
  deploy: readonly string[],
  check: (docker: Docker, stack: string) => Promise<void>,
): Trial {
  return async (docker) => {
    const stack = docker.newName();
    const file = writeStack(docker, "web");
    const options = ["--resolve-image", "never", ...deploy];
    await docker.run("stack", "deploy", ...options, "--compose-file", file, stack);
    try {
      await check(docker, stack);
    } finally {
      await docker.run("stack", "rm", stack);
    }
  };
}

/** Deploys a stack, and expects its service. */
function deploys(...words: readonly string[]): Trial {
  return withStack(words, async (docker, stack) => {
    const shown = new RegExp(`^${stack}_web\\n$`);
    await prints(["stack", "services", "--format", "{{.Name}}", stack], shown)(docker);
  });
}

/** Runs a command on a running stack, and expects a text. `STACK` stands for its name. */
function shows(words: readonly string[], expected: RegExp): Trial {
  return withStack([], async (docker, stack) => {
    await untilRunning(docker, `${stack}_web`);
    const filled = words.map((word) => word.replace("STACK", stack));
    await prints(["stack", ...filled], expected)(docker);
  });
}

function renders(words: readonly string[], expected: RegExp): Trial {
  return async (docker) => {
    const file = writeStack(docker, "web");
    await prints(["stack", "config", ...words, "--compose-file", file], expected)(docker);
  };
}

function removes(...words: readonly string[]): Trial {
  return async (docker) => {
    const stack = docker.newName();
    const options = ["--resolve-image", "never", "--compose-file", writeStack(docker, "web")];
    await docker.run("stack", "deploy", ...options, stack);
    await docker.run("stack", "rm", ...words, stack);
    await prints(["stack", "ls"], new RegExp(`^(?![^]*\\b${stack}\\b)`))(docker);
  };
}

/** Trials of `docker stack`. */
export const stackTrials: Readonly<Record<string, Trials>> = {
  "stack config": {
    "": renders([], /image: waggle-test:1/),
    "--compose-file": renders([], /web:/),
    "--skip-interpolation": renders(["--skip-interpolation"], /web:/),
  },
  "stack deploy": {
    "": deploys(),
    "--compose-file": deploys(),
    "--detach": deploys("--detach"),
    "--prune": withStack([], async (docker, stack) => {
      const file = writeStack(docker, "api");
      const options = ["--resolve-image", "never", "--compose-file", file, "--prune"];
      await docker.run("stack", "deploy", ...options, stack);
      const shown = new RegExp(`^${stack}_api\\n$`);
      await prints(["stack", "services", "--format", "{{.Name}}", stack], shown)(docker);
    }),
    "--quiet": deploys("--quiet"),
    "--resolve-image": deploys("--resolve-image", "changed"),
    "--with-registry-auth": deploys("--with-registry-auth"),
  },
  "stack ls": {
    "": shows(["ls"], /trial-\d+ +1/),
    "--format": shows(["ls", "--format", "{{.Services}}"], /^1$/m),
  },
  "stack ps": {
    "": shows(["ps", "STACK"], /_web\.1 .*Running/),
    "--filter": shows(["ps", "--filter", "desired-state=running", "--quiet", "STACK"], /^\w+\n$/),
    "--format": shows(["ps", "--format", "{{.DesiredState}}", "STACK"], /^Running\n$/),
    "--no-resolve": shows(["ps", "--no-resolve", "--format", "{{.Node}}", "STACK"], /^\w{25}\n$/),
    "--no-trunc": shows(["ps", "--no-trunc", "--format", "{{.ID}}", "STACK"], /^\w{25}\n$/),
    "--quiet": shows(["ps", "--quiet", "STACK"], /^\w+\n$/),
  },
  "stack rm": { "": removes(), "--detach": removes("--detach=false") },
  "stack services": {
    "": shows(["services", "STACK"], /_web +replicated +1\/1/),
    "--filter": shows(["services", "--filter", "name=STACK_web", "--quiet", "STACK"], /^\w+\n$/),
    "--format": shows(["services", "--format", "{{.Replicas}}", "STACK"], /^1\/1\n$/),
    "--quiet": shows(["services", "--quiet", "STACK"], /^\w+\n$/),
  },
};

import { execFile } from "node:child_process";
import { mkdirSync } from "node:fs";
import { join } from "node:path";

const COMMAND_TIMEOUT_MS = 60_000;

/** The swarm, or the command line itself, refused a command and gave the reason. */
export class Refusal extends Error {
  override readonly name = "Refusal";
}

export interface DockerOptions {
  /** The program. */
  readonly program: string;
  /** The node that gets the commands: a manager without a Docker Engine. */
  readonly socketPath: string;
  /** The node that runs all containers. */
  readonly workerSocketPath: string;
  /** For the settings of the command line and for files of trials. */
  readonly directory: string;
}

interface RunOptions {
  /** The standard input. Default: nothing. */
  readonly input?: string;
  /** Called whenever the command prints to its standard output. */
  readonly onOutput?: () => void;
}

/** Runs the docker command line with a node. */
export class Docker {
  readonly directory: string;
  readonly #options: DockerOptions;
  static #names = 0;

  constructor(options: DockerOptions) {
    this.#options = options;
    this.directory = options.directory;
    mkdirSync(this.#configuration, { recursive: true });
  }

  get #configuration(): string {
    return join(this.directory, "docker-config");
  }

  /** A name that no other object has. */
  newName(): string {
    Docker.#names += 1;
    return `trial-${Docker.#names}`;
  }

  /** The same program with the node that runs the containers. */
  get worker(): Docker {
    return this.at(this.#options.workerSocketPath);
  }

  /** The same program with another node. */
  at(socketPath: string): Docker {
    return new Docker({ ...this.#options, socketPath });
  }

  /**
   * Resolves to the standard output.
   * @throws Refusal, or another error if the command is used wrongly
   */
  run(...words: readonly string[]): Promise<string> {
    return this.runWith({}, ...words);
  }

  /** The same with more options. */
  async runWith(
    { input = "", onOutput }: RunOptions,
    ...words: readonly string[]
  ): Promise<string> {
    const { program, socketPath } = this.#options;
    const env = {
      PATH: process.env["PATH"],
      DOCKER_CONFIG: this.#configuration,
      DOCKER_HOST: `unix://${socketPath}`,
    };
    return new Promise((resolve, reject) => {
      const options = { env, timeout: COMMAND_TIMEOUT_MS };
      const child = execFile(program, words, options, (error, stdout, stderr) => {
        if (error === null) resolve(stdout);
        else reject(errorOf(words, stderr));
      });
      if (onOutput !== undefined) child.stdout?.on("data", onOutput);
      // A command that does not read its input may end before it is written.
      child.stdin?.on("error", () => undefined).end(input);
    });
  }

  /** Inspects an object with `docker inspect`. */
  async inspect(type: string, name: string): Promise<unknown> {
    const text = await this.run("inspect", "--type", type, name);
    return (JSON.parse(text) as readonly unknown[])[0];
  }
}

/** Reasons that the command line gives itself, because of the node's API version. */
const OF_COMMAND_LINE = /"--[a-z-]+" requires API version.*/i;

function errorOf(words: readonly string[], stderr: string): Error {
  const [, answer] = /Error response from daemon: ([^]*)/.exec(stderr) ?? [];
  const reason = answer ?? OF_COMMAND_LINE.exec(stderr)?.[0];
  if (reason !== undefined) return new Refusal(reason.trim());
  return new Error(`docker ${words.join(" ")} failed: ${stderr}`);
}

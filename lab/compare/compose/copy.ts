import { existsSync } from "node:fs";
import { cp, mkdir, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { type CommandResult, startCommand } from "@waggle/local-swarm/testing";
import { parse } from "yaml";
import { type Model, portsOf, type Project } from "./project.ts";
import { BUSYBOX, type ComposeSide, PROBE_PORT, STAND_IN } from "./sides.ts";

const COMMAND_TIMEOUT_MS = 600_000;
const SKIP_CODE = 77;

/** This machine cannot run the project. The message names what it lacks. */
export class Skipped extends Error {}

/** The copy of a project with which one side works. */
export class Copy {
  readonly side: ComposeSide;
  readonly project: Project;
  /** The parent of the project's folder and of `${HOST_FOLDER}`. */
  readonly root: string;
  #overrides: readonly string[] = [];

  constructor(side: ComposeSide, project: Project) {
    this.side = side;
    this.project = project;
    this.root = join(side.hosts[0]!.directory, "projects", project.name);
  }

  async create(): Promise<void> {
    await mkdir(join(this.root, "host"), { recursive: true });
    await cp(this.project.folder, join(this.root, "project"), { recursive: true });
    if (!this.#has("prepare.sh")) return;
    const { code, stdout, stderr } = await this.run(
      ["sh", "-e", "prepare.sh"],
      this.side.socketPath,
    );
    if (code === SKIP_CODE) throw new Skipped(stdout.trim());
    if (code !== 0) throw new Error(`prepare.sh: ${stderr}`);
  }

  /** Selects the files of the first or the changed revision, and tells each stand-in its part. */
  async select(revision: "first" | "changed"): Promise<Model> {
    const hasChange = revision === "changed" && this.#has("change.yaml");
    this.#overrides = hasChange ? ["change.yaml"] : [];
    const model = parse(await this.#must(["docker-compose", "config"])) as Model;
    this.#checkPaths(model);
    const jobs = Object.values(model.services)
      .flatMap(({ depends_on: dependencies = {} }) => Object.entries(dependencies))
      .filter(([, { condition }]) => condition === "service_completed_successfully");
    const services = Object.entries(model.services).map(([key, service]) => {
      const environment = {
        PROBE_SERVICE: key,
        PROBE_PORTS: [PROBE_PORT, ...new Set(portsOf(service).map(([port]) => port))].join(" "),
        ...(jobs.some(([job]) => job === key) && { PROBE_EXIT: "0" }),
        ...(revision === "changed" && !hasChange && { PROBE_REVISION: "2" }),
      };
      return [key, { environment }] as const;
    });
    const file = join(this.root, "probe.yaml");
    await writeFile(file, JSON.stringify({ services: Object.fromEntries(services) }));
    this.#overrides = [...this.#overrides, file];
    return model;
  }

  /** Runs a command in the project's folder. */
  run(argv: readonly string[], socketPath?: string): Promise<CommandResult> {
    const { name, files = ["compose.yaml"], env } = this.project;
    const host = this.side.hosts[0]!;
    const variables = {
      ...env,
      PATH: process.env["PATH"] ?? "",
      HOME: join(this.root, "host"),
      DOCKER_CONFIG: join(this.root, "docker"),
      DOCKER_HOST: `unix://${socketPath ?? host.engineSocket}`,
      COMPOSE_PROJECT_NAME: name,
      COMPOSE_FILE: [...files, ...this.#overrides].join(":"),
      HOST_FOLDER: join(this.root, "host"),
      SIDE: this.side.name,
      STAND_IN,
      BUSYBOX,
    };
    const settings = Object.entries(variables).map((entry) => entry.join("="));
    const [file, ...args] = host.command(["env", "-i", ...settings, ...argv]);
    const options = { cwd: join(this.root, "project"), timeoutMs: COMMAND_TIMEOUT_MS };
    return startCommand(file, args, options).result;
  }

  /** Whether a path belongs to this copy. */
  owns(path: string): boolean {
    return path.startsWith(`${this.root}/`);
  }

  async #must(argv: readonly string[]): Promise<string> {
    const { code, stdout, stderr } = await this.run(argv, this.side.socketPath);
    if (code !== 0) throw new Error(`${argv.join(" ")}: ${stderr}`);
    return stdout;
  }

  #has(file: string): boolean {
    return existsSync(join(this.root, "project", file));
  }

  /** The hosts share their files with this machine, and Compose creates each missing path. */
  #checkPaths({ services, volumes = {} }: Model): void {
    const foreign = [
      ...Object.values(services)
        .flatMap((service) => service.volumes ?? [])
        .filter(({ type }) => type === "bind")
        .filter(({ source = "", read_only: isReadOnly }) => !(isReadOnly && existsSync(source)))
        .map(({ source }) => source),
      ...Object.values(volumes).map(({ driver_opts: options }) => options?.["device"]),
    ].find((path) => path?.startsWith("/") === true && !this.owns(path));
    if (foreign !== undefined) {
      throw new Error(`the project would change ${foreign}. Use a path below \${HOST_FOLDER}`);
    }
  }
}

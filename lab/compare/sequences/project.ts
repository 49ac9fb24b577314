// The project of the sequences: `web` and `lib` are built, and `db` comes from the registry.

export const PROJECT = "shop";
/** The host with the registry, and with the web server from which `RUN` downloads. */
const UPSTREAM = "10.88.0.2";
export const REGISTRY = `${UPSTREAM}:5000`;
/** The images whose tag `latest` moves, and their versions. */
export const IMAGES = ["base", "db"] as const;
export const VERSIONS = [1, 2, 3] as const;
export const LAPTOPS = ["ana", "ben"] as const;

export type Texts = Readonly<Record<string, string>>;

/** All that decides the result of a deployment, apart from what the Engines have cached. */
export interface State {
  readonly sources: Texts;
  /** The lines of the `.dockerignore` of `web`. */
  readonly ignored: readonly string[];
  /** The base of `web`: the registry's image, or that of `lib`. */
  readonly base: "registry" | "depends_on" | "additional_contexts";
  readonly hasLib: boolean;
  /** The lines of `.env`. `API_URL` is a build argument. */
  readonly variables: Texts;
  readonly requiresEnvFile: boolean;
  readonly isImported: boolean;
  readonly shell: Texts;
  readonly tags: Readonly<Record<(typeof IMAGES)[number], number>>;
  /** What `RUN` downloads. */
  readonly download: number;
  readonly laptop: (typeof LAPTOPS)[number];
  readonly role: "admin" | "deploy";
  readonly builder: "buildx" | "engine" | "manager";
}

/** These keys make a container cheap to start and to replace. */
const IDLE = {
  command: ["sleep", "9999"],
  network_mode: "none",
  stop_signal: "SIGKILL",
  deploy: { update_config: { monitor: "10ms" } },
};

/** The files of the project, by path. The images have all that can differ below `/www`. */
export function filesOf(state: State): Texts {
  const { sources, ignored, base, hasLib, variables, requiresEnvFile } = state;
  const lib = `${REGISTRY}/lib`;
  const from = { registry: `${REGISTRY}/base`, depends_on: lib, additional_contexts: "parent" };
  const build = {
    context: "web",
    network: "host",
    args: { API_URL: "${API_URL}" },
    ...(base === "additional_contexts" && { additional_contexts: { parent: "service:lib" } }),
  };
  const services = {
    ...(hasLib && { lib: { ...IDLE, build: "lib", image: lib } }),
    web: { ...IDLE, build, ...(base === "depends_on" && { depends_on: ["lib"] }) },
    db: {
      ...IDLE,
      image: `${REGISTRY}/db`,
      env_file: [{ path: ".env", required: requiresEnvFile }],
      environment: { INTERPOLATED: "${DATABASE_URL}" },
    },
  };
  return {
    ...sources,
    "compose.yaml": JSON.stringify({ name: PROJECT, services }),
    // Only Compose reads this file. Waggle resolves tags at each deployment.
    "pull.yaml": JSON.stringify({ services: { db: { pull_policy: "always" } } }),
    ".env": assignmentsOf(variables).join("\n"),
    "lib/Dockerfile": `FROM ${from.registry}\nCOPY version /www/lib`,
    "web/.dockerignore": ignored.join("\n"),
    "web/Dockerfile": [
      `FROM ${from[base]}`,
      "ARG API_URL",
      `RUN echo $API_URL >/www/argument && wget -qP /www http://${UPSTREAM}/download`,
      "COPY . /www/web",
    ].join("\n"),
  };
}

/** Each variable as `NAME=VALUE`. */
export function assignmentsOf(variables: Texts): string[] {
  return Object.entries(variables).map((entry) => entry.join("="));
}

// The project of the sequences. `web` and `lib` are built. The registry has the images of `db`,
// which has a volume, of `site`, which has a route, and of the job `migrate`.

export const PROJECT = "shop";
/** The host with the registry, and with the web server from which `RUN` downloads. */
const UPSTREAM = "10.88.0.3";
export const REGISTRY = `${UPSTREAM}:5000`;
/** The images whose tag `latest` moves, and their versions. */
export const IMAGES = ["base", "db"] as const;
export const VERSIONS = [1, 2, 3] as const;
export const LAPTOPS = ["ana", "ben"] as const;
export const SITE_HOST = "shop.test";
/** The folder of the volume of `db`. */
export const DATA = "/www/data";
/** The worker. A migration on it ends only when it gets the file `GO_FILE`. */
export const WORKER = "h2";
export const GO_FILE = "/tmp/go";
/** The label with the number of a migration. */
export const MIGRATION_LABEL = "migration";

export type Texts = Readonly<Record<string, string>>;

/** All that decides the result of a deployment, apart from what the Engines have cached. */
export interface State {
  /** Whether the project has `web`, and whether it has `site` and `migrate`. It always has `db`. */
  readonly hasWeb: boolean;
  readonly hasSite: boolean;
  /** The text and the status of the page of `site`. */
  readonly release: number;
  readonly status: 200 | 500;
  readonly migration: number;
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

/** The data record which versions of the image have opened them. */
const DATABASE = `touch ${DATA}/$$VERSION /tmp/ready; exec sleep 9999`;
const PAGE = String.raw`#!/bin/sh\nprintf "HTTP/1.0 $$STATUS -\r\n\r\n$$RELEASE"`;
const SITE = `cd /tmp; mkdir -p cgi-bin; printf '${PAGE}' >cgi-bin/index.cgi; chmod +x cgi-bin/*; exec httpd -f`;
const MIGRATION = `while [ "$$NODE" = ${WORKER} ] && [ ! -e ${GO_FILE} ]; do sleep 1; done`;

function siteOf({ release, status, migration }: State): object {
  return {
    migrate: {
      image: `${REGISTRY}/tool`,
      command: ["sh", "-c", MIGRATION],
      network_mode: "none",
      restart: "no",
      environment: { NODE: "{{.Node.Hostname}}" },
      labels: { [MIGRATION_LABEL]: String(migration) },
    },
    site: {
      ...IDLE,
      image: `${REGISTRY}/base`,
      command: ["sh", "-c", SITE],
      network_mode: undefined,
      environment: { RELEASE: `v${release}`, STATUS: String(status) },
      depends_on: { migrate: { condition: "service_completed_successfully" } },
      "x-routes": [{ host: SITE_HOST, port: 80, tls: false }],
    },
  };
}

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
    ...(state.hasWeb && {
      web: { ...IDLE, build, ...(base === "depends_on" && { depends_on: ["lib"] }) },
    }),
    ...(state.hasSite && siteOf(state)),
    db: {
      ...IDLE,
      image: `${REGISTRY}/db`,
      command: ["sh", "-c", DATABASE],
      restart: "always",
      volumes: [`rows:${DATA}`],
      env_file: [{ path: ".env", required: requiresEnvFile }],
      environment: { INTERPOLATED: "${DATABASE_URL}" },
    },
  };
  return {
    ...sources,
    "compose.yaml": JSON.stringify({ name: PROJECT, services, volumes: { rows: {} } }),
    // Only Compose reads this file. Waggle resolves the tag of a service without data each time.
    "pull.yaml": JSON.stringify({
      services: state.hasSite ? { site: { pull_policy: "always" } } : {},
    }),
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

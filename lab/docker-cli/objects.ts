import type { Docker } from "./docker.ts";
import { IMAGE } from "./service-create.ts";
import { expectAt, prints, type Trial, type Trials } from "./trial.ts";

/** Creates an object from options, checks it, and removes it. */
function creates(
  kind: "secret" | "config" | "network",
  words: readonly string[],
  path: string,
  expected: unknown,
): Trial {
  return async (docker) => {
    const name = docker.newName();
    const source =
      kind === "network" ? ["--driver", "overlay", ...words, name] : [...words, name, "-"];
    await docker.runWith({ input: "content" }, kind, "create", ...source);
    try {
      expectAt(await docker.inspect(kind, name), path, expected);
    } finally {
      await docker.run(kind, "rm", name);
    }
  };
}

function network(words: readonly string[], path: string, expected: unknown): Trial {
  return creates("network", words, path, expected);
}

/** Runs a command on an object of this kind, and expects a text. */
function shows(
  kind: "secret" | "config" | "network",
  words: readonly string[],
  expected: (name: string) => RegExp,
): Trial {
  return async (docker) => {
    const name = docker.newName();
    const source = kind === "network" ? ["--driver", "overlay", name] : [name, "-"];
    await docker.runWith({ input: "content" }, kind, "create", ...source);
    try {
      const filled = words.map((word) => word.replace("NAME", name));
      await prints([kind, ...filled], expected(name))(docker);
    } finally {
      await docker.run(kind, "rm", name);
    }
  };
}

const named = (name: string): RegExp => new RegExp(`\\b${name}\\b`);
const onlyName = (name: string): RegExp => new RegExp(`^${name}\\n$`);

function listTrials(kind: "secret" | "config" | "network"): Trials {
  return {
    "": shows(kind, ["ls"], named),
    "--filter": shows(kind, ["ls", "--filter", "name=NAME", "--format", "{{.Name}}"], onlyName),
    "--format": shows(
      kind,
      ["ls", "--format", "{{.Name}}"],
      (name) => new RegExp(`^${name}$`, "m"),
    ),
    "--quiet": shows(kind, ["ls", "--quiet"], () => /^[0-9a-z]+\n/),
  };
}

const inspectTrials = (kind: "secret" | "config"): Trials => ({
  "": shows(kind, ["inspect", "NAME"], (name) => new RegExp(`"Name": "${name}"`)),
  "--format": shows(kind, ["inspect", "--format", "{{.Spec.Name}}", "NAME"], onlyName),
  "--pretty": shows(kind, ["inspect", "--pretty", "NAME"], named),
});

/** Removes an object, and checks that it is gone. */
function removes(kind: "secret" | "config" | "network", ...words: readonly string[]): Trial {
  return async (docker) => {
    const name = docker.newName();
    const source = kind === "network" ? ["--driver", "overlay", name] : [name, "-"];
    await docker.runWith({ input: "content" }, kind, "create", ...source);
    await docker.run(kind, ...words, ...(words[0] === "prune" ? [] : [name]));
    await prints([kind, "ls"], new RegExp(`^(?![^]*\\b${name}\\b)`))(docker);
  };
}

/** Runs a container of the node's Docker Engine, and creates a network of that Engine. */
function withContainer(
  check: (
    docker: Docker,
    names: { readonly container: string; readonly network: string },
  ) => Promise<void>,
): Trial {
  return async ({ worker: docker }) => {
    const [container, name] = [docker.newName(), docker.newName()];
    await docker.run("network", "create", "--subnet", "10.77.0.0/24", name);
    try {
      await docker.run("run", "--detach", "--name", container, IMAGE, "sleep", "1000");
      await check(docker, { container, network: name });
    } finally {
      await docker.run("rm", "--force", container);
      await docker.run("network", "rm", name);
    }
  };
}

/** Trials of `docker secret`, `docker config` and `docker network`. */
export const objectTrials: Readonly<Record<string, Trials>> = {
  "secret create": {
    "": creates("secret", [], "Spec.Labels", {}),
    // A driver provides the content.
    "--driver": async (docker) => {
      await docker.run("secret", "create", "--driver", "vault", docker.newName());
    },
    "--label": creates("secret", ["--label", "a=b"], "Spec.Labels", { a: "b" }),
    "--template-driver": creates(
      "secret",
      ["--template-driver", "golang"],
      "Spec.Templating.Name",
      "golang",
    ),
  },
  "secret inspect": inspectTrials("secret"),
  "secret ls": listTrials("secret"),
  "secret rm": { "": removes("secret", "rm") },
  "config create": {
    "": creates("config", [], "Spec.Data", "Y29udGVudA=="),
    "--label": creates("config", ["--label", "a=b"], "Spec.Labels", { a: "b" }),
    "--template-driver": creates(
      "config",
      ["--template-driver", "golang"],
      "Spec.Templating.Name",
      "golang",
    ),
  },
  "config inspect": inspectTrials("config"),
  "config ls": listTrials("config"),
  "config rm": { "": removes("config", "rm") },
  "network create": {
    "": network([], "Scope", "swarm"),
    "--attachable": network(["--attachable"], "Attachable", true),
    "--aux-address": network(
      ["--subnet", "10.78.0.0/24", "--aux-address", "router=10.78.0.9"],
      "IPAM.Config",
      /10\.78\.0\.9/,
    ),
    "--config-from": network(["--config-from", "other"], "ConfigFrom.Network", "other"),
    "--config-only": network(["--config-only"], "ConfigOnly", true),
    "--driver": network([], "Driver", "overlay"),
    "--gateway": network(
      ["--subnet", "10.78.1.0/24", "--gateway", "10.78.1.9"],
      "IPAM.Config",
      /"10\.78\.1\.9"/,
    ),
    "--ingress": async (docker) => {
      const names = await docker.run("network", "ls", "--format", "{{.Name}}");
      if (/^ingress$/m.test(names)) {
        await docker.runWith({ input: "y\n" }, "network", "rm", "ingress");
      }
      await prints(
        ["network", "create", "--driver", "overlay", "--ingress", "ingress"],
        /^/,
      )(docker);
      await prints(
        ["network", "inspect", "--format", "{{.Ingress}}", "ingress"],
        /^true\n/,
      )(docker);
    },
    "--internal": network(["--internal"], "Internal", true),
    "--ip-range": network(
      ["--subnet", "10.78.2.0/24", "--ip-range", "10.78.2.128/25"],
      "IPAM.Config",
      /"10\.78\.2\.128\/25"/,
    ),
    "--ipam-driver": network(["--ipam-driver", "other"], "IPAM.Driver", "other"),
    "--ipam-opt": network(["--ipam-opt", "a=b"], "IPAM.Options", { a: "b" }),
    "--ipv4": network(["--ipv4=false"], "EnableIPv4", false),
    "--ipv6": network(["--ipv6"], "EnableIPv6", true),
    "--label": network(["--label", "a=b"], "Labels", { a: "b" }),
    "--opt": network(["--opt", "com.docker.network.driver.mtu=1300"], "Options", /"1300"/),
    "--scope": network(["--scope", "swarm"], "Scope", "swarm"),
    "--subnet": network(["--subnet", "10.78.3.0/24"], "IPAM.Config", /"10\.78\.3\.0\/24"/),
  },
  "network inspect": {
    "": shows("network", ["inspect", "NAME"], (name) => new RegExp(`"Name": "${name}"`)),
    "--format": shows("network", ["inspect", "--format", "{{.Name}}", "NAME"], onlyName),
    "--verbose": shows("network", ["inspect", "--verbose", "NAME"], () => /"Services": /),
  },
  "network ls": {
    ...listTrials("network"),
    "--no-trunc": shows("network", ["ls", "--no-trunc"], () => /^[0-9a-z]{25} /m),
  },
  "network rm": {
    "": removes("network", "rm"),
    "--force": prints(["network", "rm", "--force", "no-such-network"], /^/),
  },
  "network prune": {
    "": removes("network", "prune", "--force"),
    "--filter": removes("network", "prune", "--force", "--filter", "label!=keep"),
    "--force": removes("network", "prune", "--force"),
  },
  "network connect": {
    "": withContainer(async (docker, { container, network: name }) => {
      await docker.run("network", "connect", name, container);
      const found = await docker.inspect("container", container);
      expectAt(found, `NetworkSettings.Networks.${name}.IPAddress`, /10\.77\.0/);
    }),
  },
  "network disconnect": {
    "": withContainer(async (docker, { container, network: name }) => {
      await docker.run("network", "connect", name, container);
      await docker.run("network", "disconnect", name, container);
      const found = await docker.inspect("container", container);
      expectAt(found, `NetworkSettings.Networks.${name}`, undefined);
    }),
  },
};

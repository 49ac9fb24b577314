// Compose files as people wrote them. They are only planned, never run: they mount paths of the
// host.
import { existsSync, readdirSync } from "node:fs";
import { dirname, join } from "node:path";
import { createClient } from "@waggle/client";
import { isComposeError, loadProject, type Project } from "@waggle/compose";
import { translateProject } from "@waggle/compose/stack";
import { expect, test } from "vitest";
import { useLocalNode } from "../../cli/local-node.ts";

const repository = join(import.meta.dirname, "../../../../..");
/** The files are not part of this project: name their folder, or put them beside the repository. */
const folder =
  process.env["COMPOSE_CONFORMANCE_DIR"] ?? join(repository, "../shared/conformance/compose");
const DIGEST = `sha256:${"0".repeat(64)}`;

const { pathOf } = useLocalNode();

/** The collection lacks the files of secrets. */
function withSecrets(project: Project): Project {
  const secrets = Object.entries(project.model.secrets ?? {}).map(
    ([key, secret]) =>
      [key, secret.file ? { name: secret.name, content: "stand-in" } : secret] as const,
  );
  return {
    ...project,
    model: { ...project.model, secrets: Object.fromEntries(secrets) },
  };
}

function orRefusal(error: unknown): string {
  if (isComposeError(error)) return error.message;
  throw error;
}

test.runIf(existsSync(folder))(
  "95 % of the valid public files become stacks that the managers accept",
  async () => {
    const client = createClient({ socketPath: pathOf("docker.sock") });
    const files = readdirSync(folder, { recursive: true, encoding: "utf8" }).filter((name) =>
      /compose\.ya?ml$/.test(name),
    );
    const refusals: string[] = [];
    let accepted = 0;
    for (const file of files) {
      const project = await loadProject({
        directory: join(folder, dirname(file)),
        env: { HOME: "/home/me" },
      }).catch(orRefusal);
      if (typeof project === "string") continue;
      const translation = await translateProject(withSecrets(project)).catch(orRefusal);
      if (typeof translation === "string") {
        refusals.push(translation);
        continue;
      }
      const references = translation.sources.map((source) => {
        const built = source.kind === "build" ? `waggle.invalid/${source.name}@${DIGEST}` : DIGEST;
        return [source, source.kind === "image" ? source.image : built] as const;
      });
      const Spec = translation.toSpec(new Map(references));
      await expect
        .soft(client.stacks.plan(Spec.Name, { Spec }), file)
        .resolves.toHaveProperty("Changes");
      accepted += 1;
    }
    expect(accepted / (accepted + refusals.length), refusals.join("\n")).toBeGreaterThanOrEqual(
      0.95,
    );
  },
);

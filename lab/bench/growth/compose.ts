import { loadProject, printModel, type Project } from "@waggle/compose";
import { translateProject } from "@waggle/compose/stack";
import { composeText, SERVICES_PER_APPLICATION } from "./project.ts";
import { sizeAsJson, type Subject } from "./subject.ts";

export const composeFile: Subject = {
  name: "compose",
  unit: "services",
  size: 40,
  async run(size, meter) {
    const files = new Map([
      [
        "/shop/compose.yaml",
        Buffer.from(
          composeText({ name: "shop", applications: Math.ceil(size / SERVICES_PER_APPLICATION) }),
        ),
      ],
    ]);
    const load = (): Promise<Project> =>
      loadProject({
        ...{ directory: "/shop", env: { PASSWORD: "not-a-secret" } },
        fileSystem: { read: (path) => Promise.resolve(files.get(path)) },
      });
    const project = await load();
    const rounds = { rounds: 5 };
    await meter.measure("loadProject", async () => sizeAsJson((await load()).model), rounds);
    await meter.measure(
      "translateProject",
      async () => sizeAsJson(await translate(project)),
      rounds,
    );
    await meter.measure(
      "printModel",
      () => Promise.resolve({ bytes: printModel(project.model, "yaml").length }),
      rounds,
    );
  },
};

async function translate(project: Project): Promise<unknown> {
  const { sources, toSpec } = await translateProject(project);
  return toSpec(new Map(sources.map((source) => [source, "app"])));
}

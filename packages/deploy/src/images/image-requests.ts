// A project has one source for each tag. But its services can run different images under that tag,
// so each service gets a request of its own.
import type { StackServiceJson, StackSpecJson, TaskSpecJson } from "@waggle/client";
import type { Source, Translation } from "@waggle/compose/stack";
import { DeployError } from "../errors.ts";
import type { DeployOptions } from "../options.ts";
import { BaseChoices } from "./base-choices.ts";
import { type DeployedImages, DeployedIndex } from "./deployed-index.ts";
import { missingDockerfileOf } from "./build-plan.ts";
import type { BuildSource } from "./engines.ts";
import { createTagChooser, refreshes, type TagChoice, type TagUser } from "./tag-users.ts";

const PULL_POLICY_LABEL = "waggle.pull-policy";

/** The image that one service names. */
export interface ImageRequest extends Extract<Source, { kind: "image" }>, TagChoice {
  /** Makes the image if no registry has it. */
  readonly build?: BuildSource | undefined;
}

interface Use extends TagUser {
  readonly placeholder: string;
  readonly source: ImageRequest;
}

/** The sources of a project, with a request for each use of a named image. */
export class ImageRequests {
  /** The stack, with placeholders for its sources. */
  readonly draft: StackSpecJson;
  /** What has to be shipped. */
  readonly sources: readonly Source[];
  readonly bases: BaseChoices;
  readonly #toSpec: Translation["toSpec"];
  readonly #deployed: DeployedIndex;
  readonly #placeholders: ReadonlyMap<Source, string>;
  readonly #requests: ReadonlyMap<Use, ImageRequest>;
  readonly #uses: ReadonlyMap<string, readonly Use[]>;

  /** @throws DeployError if `pull` names no service of the project. */
  constructor(
    { sources, toSpec }: Pick<Translation, "sources" | "toSpec">,
    deployed: DeployedImages,
    pull: DeployOptions["pull"] = false,
  ) {
    this.#toSpec = toSpec;
    this.#deployed = new DeployedIndex(deployed);
    this.#placeholders = new Map(sources.map((source, at) => [source, `\0source ${at}`]));
    const named = new Map(Array.from(this.#placeholders, ([key, text]) => [text, namedBy(key)]));
    this.draft = toSpec(this.#placeholders);
    const pulled = pulledServices(this.draft, pull);
    const uses = this.draft.Services.flatMap(({ Spec: spec, PreStart = [] }) =>
      [spec.TaskTemplate, ...PreStart].flatMap(({ ContainerSpec: { Image } }, at): Use[] => {
        const source = named.get(Image);
        if (source === undefined) return [];
        const { image, pullPolicy } = source;
        const facts = { isStep: at > 0, isPulled: pulled.has(spec.Name) };
        return [{ spec, image, pullPolicy, ...facts, source, placeholder: Image }];
      }),
    );
    // A step with the image of its service gets the same one.
    const distinct = [...Map.groupBy(uses, ({ spec }) => spec).values()].flatMap((own) =>
      own.filter((use) => use === own.find(({ source }) => source === use.source)),
    );
    const choose = createTagChooser(this.#deployed, distinct);
    this.#uses = Map.groupBy(distinct, ({ spec }) => spec.Name ?? "");
    this.#requests = new Map(
      distinct.map((use) => {
        const name = use.spec.Name ?? "";
        return [use, { ...use.source, name, ...choose(use) }];
      }),
    );
    const others = [...this.#placeholders].filter(([, text]) => named.get(text) === undefined);
    this.sources = [...this.#requests.values(), ...others.map(([source]) => source)];
    const byText = new Map(Array.from(this.#placeholders, ([source, text]) => [text, source]));
    const built = this.draft.Services.flatMap(({ Spec: spec }) => {
      const source = byText.get(spec.TaskTemplate.ContainerSpec.Image);
      if (source?.kind !== "build") return [];
      return { build: source.name, spec, isPulled: pulled.has(spec.Name) };
    });
    this.bases = new BaseChoices(deployed, built);
  }

  /** Completes the stack with the references of `sources`. */
  toSpec(references: ReadonlyMap<Source, string>): StackSpecJson {
    const spec = this.#toSpec(new Map([...this.#placeholders, ...references]));
    return { ...spec, Services: spec.Services.map((each) => this.#complete(each, references)) };
  }

  /**
   * Checks that the images which are kept for their data are still the ones that run. Going back to
   * one could damage what its successor has written.
   * @throws DeployError `conflict`
   */
  requireStillCurrent(now: DeployedImages): void {
    const choose = createTagChooser(new DeployedIndex(now), [...this.#requests.keys()]);
    const [, request] =
      this.#requests.entries().find(([use, { intent, current }]) => {
        const choice = choose(use);
        return choice.intent === "keep" && intent === "keep" && choice.current !== current;
      }) ?? [];
    const name = request?.name ?? this.bases.overtakenIn(now);
    if (name === undefined) return;
    throw new DeployError(
      "conflict",
      `another deployment has given ${name} another image. Nothing changed. Deploy again.`,
    );
  }

  #complete(service: StackServiceJson, references: ReadonlyMap<Source, string>): StackServiceJson {
    const { Spec, PreStart } = service;
    const uses = this.#uses.get(Spec.Name ?? "") ?? [];
    const requestOf = ({ ContainerSpec }: TaskSpecJson): ImageRequest | undefined => {
      const use = uses.find(({ placeholder }) => placeholder === ContainerSpec.Image);
      return use && this.#requests.get(use);
    };
    const complete = (task: TaskSpecJson): TaskSpecJson => {
      const request = requestOf(task);
      const Image = request && references.get(request);
      return Image ? { ...task, ContainerSpec: { ...task.ContainerSpec, Image } } : task;
    };
    const [request, TaskTemplate] = [requestOf(Spec.TaskTemplate), complete(Spec.TaskTemplate)];
    const { [PULL_POLICY_LABEL]: given, ...others } = Spec.Labels ?? {};
    const labels = { ...others, ...this.bases.labelsOf(Spec.Name) };
    const { Image: image } = TaskTemplate.ContainerSpec;
    let policy = given;
    if (request?.intent === "pull" && given !== "never") {
      // Without a digest, a node pulls the tag for a task with data only with this policy.
      if (!image.includes("@")) policy = "always";
      // With `missing`, a node would prefer its old image under the tag to the new digest.
      else if (image !== (request.current ?? image)) policy = undefined;
    } else if (request !== undefined && !image.includes("@") && this.#deployed.hasData(Spec)) {
      // Steps and one-off commands inherit the label. Their pull would move the tag on the node.
      policy ??= "missing";
    }
    const Labels = policy === undefined ? labels : { ...labels, [PULL_POLICY_LABEL]: policy };
    return {
      ...service,
      Spec: { ...Spec, Labels, TaskTemplate },
      PreStart: PreStart?.map(complete),
    };
  }
}

/** The source as a named image. A build is one if the file asks to pull it, or it cannot run. */
function namedBy(source: Source): ImageRequest | undefined {
  if (source.kind !== "build") return source.kind === "image" ? source : undefined;
  const { name, image, platform, pullPolicy } = source;
  if (image === undefined || pullPolicy === "build") return undefined;
  const isPulled = pullPolicy === "missing" || refreshes(pullPolicy);
  if (!isPulled && missingDockerfileOf(source.build) === undefined) return undefined;
  const build = pullPolicy === "never" ? undefined : source;
  return { kind: "image", name, image, platform, pullPolicy, build };
}

/** The complete names of the services that the option `pull` means. */
function pulledServices(
  { Name: stack, Services }: StackSpecJson,
  pull: boolean | readonly string[],
): Set<string | undefined> {
  const names = Services.map(({ Spec }) => Spec.Name ?? "");
  if (typeof pull === "boolean") return new Set(pull ? names : []);
  return new Set(
    pull.map((key) => {
      const found = [`${stack}_${key}`, key].find((name) => names.includes(name));
      if (found !== undefined) return found;
      const known = names.map((name) => name.replace(`${stack}_`, "")).join(", ");
      throw new DeployError(
        "source-failed",
        `there is no service ${key} to pull, only ${known}. No service was changed.`,
      );
    }),
  );
}

// The managers see a variable that becomes empty. They cannot see one that is only a part of a
// value, such as the password in a URL, because they get the text after interpolation.
import type {
  Client,
  ContainerSpecJson,
  HazardJson,
  ServiceSpecJson,
  StackSpecJson,
} from "@waggle/client";
import type { Project } from "@waggle/compose";

const COMMAND = "the command";

/** What a stack runs before the deployment. */
export interface RunningStack {
  readonly services: readonly ServiceSpecJson[];
  readonly configs: Pick<Client["configs"], "inspect">;
}

/** Finds the variables, commands and configs that lose a part to an empty variable. */
export async function blankVariableHazards(
  { blanks = [] }: Pick<Project, "blanks">,
  running: RunningStack,
  stack: StackSpecJson,
): Promise<HazardJson[]> {
  if (blanks.length === 0) return [];
  const deployed = new Map(
    running.services.map((spec) => [spec.Name, spec.TaskTemplate.ContainerSpec]),
  );
  const places = new Map<string, string[]>();
  for (const { Name = "", TaskTemplate } of stack.Services.map(({ Spec }) => Spec)) {
    const { ContainerSpec: container } = TaskTemplate;
    const old = deployed.get(Name);
    if (old === undefined) continue;
    const before = textsOf(old);
    const configs = configsOf(container, stack);
    for (const [key, text] of [...textsOf(container), ...configs]) {
      const hasEmptyWord = key === COMMAND && wordsOf(container).includes("");
      const causes = blanks.filter((blank) =>
        blank.text === "" ? hasEmptyWord : text.includes(squeeze(blank.text)),
      );
      if (causes.length === 0) continue;
      const oldText = configs.has(key) ? await readConfig(running, old, key) : before.get(key);
      if (!isShortened(oldText ?? text, text)) continue;
      const names = [...new Set(causes.map(({ name }) => name))].join(" or ");
      places.getOrInsert(names, []).push(`${key} of ${Name}`);
    }
  }
  return Array.from(places, ([names, keys]) => ({
    Code: "value-emptied",
    Message: `${names} is empty here, so a part would be missing from ${keys.join(", ")}. Set it in the shell or in .env, or store it with \`swarm-node env set NAME\`.`,
  }));
}

/** The contents of the configs that the stack gives to a container, by {@link keyOf}. */
function configsOf({ Configs: used = [] }: ContainerSpecJson, { Configs = [] }: StackSpecJson) {
  const entries = used.flatMap((reference) => {
    const data = Configs.find(({ Name }) => Name === reference.ConfigName)?.Data;
    return data === undefined ? [] : [[keyOf(reference), contentOf(data)] as const];
  });
  return new Map(entries);
}

async function readConfig(
  { configs }: RunningStack,
  { Configs: used = [] }: ContainerSpecJson,
  key: string,
): Promise<string | undefined> {
  const reference = used.find((each) => keyOf(each) === key);
  return reference && contentOf((await configs.inspect(reference.ConfigName)).Spec.Data ?? "");
}

function keyOf({ File }: NonNullable<ContainerSpecJson["Configs"]>[number]): string {
  return `the config ${File.Name}`;
}

function contentOf(base64: string): string {
  return squeeze(Buffer.from(base64, "base64").toString());
}

/** The command, and each variable that has a value, as `NAME=value`. */
function textsOf(container: ContainerSpecJson): Map<string, string> {
  const variables = (container.Env ?? [])
    .filter((entry) => /=\s*\S/.test(entry))
    .map((entry) => [`the variable ${entry.split("=", 1).join()}`, squeeze(entry)] as const);
  return new Map([[COMMAND, squeeze(wordsOf(container).join(""))], ...variables]);
}

function wordsOf({ Command = [], Args = [] }: ContainerSpecJson): string[] {
  return [...Command, ...Args];
}

/** Removes what the splitting of a command into words removes. */
function squeeze(text: string): string {
  return text.replaceAll(/[\s"'\\]/g, "");
}

/** Whether `next` is `old` without some of its characters. */
function isShortened(old: string, next: string): boolean {
  let matched = 0;
  for (const character of old) if (next.startsWith(character, matched)) matched += character.length;
  return matched === next.length && next.length < old.length;
}

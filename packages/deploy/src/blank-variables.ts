// The managers see a variable that becomes empty. They cannot see one that is only a part of a
// value, such as the password in a URL, because they get the text after interpolation.
import type { ContainerSpecJson, HazardJson, ServiceSpecJson, StackSpecJson } from "@waggle/client";
import type { Project } from "@waggle/compose";

const COMMAND = "the command";

/** Finds the variables and commands that lose a part to an empty variable of the project. */
export function blankVariableHazards(
  { blanks = [] }: Pick<Project, "blanks">,
  running: readonly ServiceSpecJson[],
  { Services: services }: StackSpecJson,
): HazardJson[] {
  if (blanks.length === 0) return [];
  const deployed = new Map(running.map((spec) => [spec.Name, spec.TaskTemplate.ContainerSpec]));
  const places = new Map<string, string[]>();
  for (const { Name = "", TaskTemplate } of services.map(({ Spec }) => Spec)) {
    const { ContainerSpec: container } = TaskTemplate;
    const before = textsOf(deployed.get(Name) ?? container);
    for (const [key, text] of textsOf(container)) {
      if (!isShortened(before.get(key) ?? text, text)) continue;
      const hasEmptyWord = key === COMMAND && wordsOf(container).includes("");
      const causes = blanks.filter((blank) =>
        blank.text === "" ? hasEmptyWord : text.includes(squeeze(blank.text)),
      );
      const names = [...new Set(causes.map(({ name }) => name))].join(" or ");
      if (names !== "") places.getOrInsert(names, []).push(`${key} of ${Name}`);
    }
  }
  return Array.from(places, ([names, keys]) => ({
    Code: "value-emptied",
    Message: `${names} is empty here, so a part would be missing from ${keys.join(", ")}. Set it in the shell or in .env, or store it with \`swarm-node env set NAME\`.`,
  }));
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

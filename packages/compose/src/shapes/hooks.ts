// The schemas of lifecycle hooks and `develop`.
import { command } from "./command.ts";
import { list, oneOrMore, set } from "./lists.ts";
import { type Fields, struct, variables } from "./mappings.ts";
import { optionalPath } from "./paths.ts";
import { invalid, nullable, refined, type Shape } from "./shape.ts";
import { boolean, oneOf, string } from "./values.ts";

/** The keys of a hook. */
export const HOOK: Fields<Shape> = {
  command,
  user: string,
  privileged: boolean,
  working_dir: string,
  environment: variables(),
};

const hook = struct(HOOK, { required: ["command"] });

/** `post_start` and `pre_stop`. */
export const hooks: Shape = list(hook);

const trigger = struct(
  {
    path: optionalPath,
    action: oneOf("rebuild", "sync", "restart", "sync+restart", "sync+exec"),
    target: string,
    exec: {
      ...hook,
      print: (value, format) =>
        format === "yaml" && (value as Fields)["command"] === null
          ? undefined
          : hook.print?.(value, format),
    },
    ignore: oneOrMore(set(string)),
    include: oneOrMore(set(string)),
    initial_sync: boolean,
  },
  { required: ["path", "action"], defaults: { exec: { command: null } } },
);

const checkedTrigger = refined(trigger, (fields, node, at) => {
  if (fields["path"] === undefined) throw invalid(node, at, "has an empty path.");
  if (fields["target"] === undefined && String(fields["action"]).startsWith("sync")) {
    throw invalid(node, at, 'needs the key "target".');
  }
  return fields;
});

/** The `develop` of a service. */
export const develop: Shape = nullable(struct({ watch: list(checkedTrigger) }));

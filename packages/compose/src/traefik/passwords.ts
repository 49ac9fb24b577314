// Finds a secret for the users of a `basicAuth` middleware. The hashes never enter the override.
import { relative } from "node:path";
import type { Project } from "../model/project.ts";
import type { Password } from "./middlewares.ts";
import { sourceOf } from "./proxy-files.ts";
import type { Proxy } from "./proxy.ts";
import { asWritten, escaped, firstOf, itemsOf, note, type Remark, todo } from "./settings.ts";

/** An entry for the top-level `secrets`. */
export interface PasswordSecret {
  readonly key: string;
  readonly source: { readonly file: string } | { readonly environment: string };
  readonly remark: Remark;
}

const BCRYPT_USER = /^[^:]+:\$2[aby]\$\d\d\$\S{53}$/;

/** Returns the secret. If the user has to create its file, `deploy` fails until then. */
export function secretOf(
  { name, options }: Password,
  project: Project,
  proxy: Proxy | undefined,
): PasswordSecret {
  let key = `${name.replace(/[^\w-]/g, "-")}-users`;
  while (Object.hasOwn(project.model.secrets ?? {}, key)) key += "-2";
  const [users, usersFile] = [options.get("users"), options.get("usersfile")];
  const mounted =
    proxy && usersFile && !users ? sourceOf(proxy.mounts, usersFile.value) : undefined;
  if (mounted?.file !== undefined) {
    const file = escaped(relative(project.directory, mounted.file));
    return {
      key,
      source: { file },
      remark: note(
        usersFile ?? firstOf(options),
        "`deploy` accepts this file only with bcrypt hashes",
      ),
    };
  }
  const lines = itemsOf(users);
  const isBcrypt = lines.length > 0 && !usersFile && lines.every((line) => BCRYPT_USER.test(line));
  const environment = users && /^\$\{?(\w+)(?:\}|:?\?[^{}]*\})?$/.exec(asWritten(users))?.[1];
  if (users && environment && isBcrypt && lines.length === 1) {
    return {
      key,
      source: { environment },
      remark: note(users, `the secret ${key} has this variable's value`),
    };
  }
  const file = `${key}.htpasswd`;
  const text = isBcrypt
    ? `copy these users to ${file}, one on each line, with $ for $$`
    : `routes accept only bcrypt hashes. For each user, run \`htpasswd -nB NAME >>${file}\``;
  return { key, source: { file }, remark: todo(users ?? firstOf(options), text) };
}

import type { ComposeModel } from "../model/project.ts";
import type { Diagnostics } from "./diagnostics.ts";
import { sortedEntries } from "./text.ts";

const RULE = /^traefik\.(?:http\.routers\..+|(?:.+\.)?frontend)\.rule$/i;

/**
 * Points to the command that translates Traefik's labels. Traefik can also stay, so the notice
 * comes once, and only with a new service.
 */
export function noticeTraefikLabels(
  { services }: ComposeModel,
  root: Diagnostics,
  isNew: (key: string) => boolean,
): void {
  const [key] =
    sortedEntries(services).find(
      ([name, { labels, deploy, "x-routes": routes }]) =>
        routes === undefined &&
        isNew(name) &&
        Object.keys({ ...labels, ...deploy?.labels }).some((label) => RULE.test(label)),
    ) ?? [];
  if (key === undefined) return;
  root
    .at("services", key)
    .notice(
      "its labels of Traefik create no route. To replace Traefik, run `swarm-node route from-traefik` with the same files, which prints an override file",
    );
}

// The parts of the override that take Traefik out of a project.
import { Scalar, YAMLMap, YAMLSeq } from "yaml";
import type { Project } from "../model/project.ts";
import type { Service } from "../model/service.ts";
import { isTraefikLabel, type LabelledService } from "./labels.ts";
import { escaped, note, type Remark, todo } from "./settings.ts";

/** Creates the value that removes a key of an earlier file. */
export function reset(): Scalar {
  return Object.assign(new Scalar(null), { tag: "!reset", source: "null" });
}

/** The keys that remove a service's labels of Traefik, and its references to the proxies. */
export function removalsOf(service: Service, proxies: readonly string[]): Record<string, unknown> {
  const { labels, deploy, depends_on: dependencies, links = [] } = service;
  const keptLinks = links.filter((link) => !proxies.includes(link.replace(/:.*/, "")));
  const deployLabels = without(deploy?.labels, isTraefikLabel);
  return {
    labels: without(labels, isTraefikLabel),
    deploy: deployLabels && { labels: deployLabels },
    depends_on: without(dependencies, (key) => proxies.includes(key)),
    links:
      keptLinks.length < links.length
        ? Object.assign(new YAMLSeq(), {
            tag: "!override",
            items: keptLinks.map((link) => new Scalar(escaped(link))),
          })
        : undefined,
  };
}

function without(
  entries: object | undefined,
  isRemoved: (key: string) => boolean,
): object | undefined {
  const keys = Object.keys(entries ?? {});
  const removed = keys.filter(isRemoved);
  if (removed.length === 0) return undefined;
  return removed.length === keys.length
    ? reset()
    : Object.fromEntries(removed.map((key) => [key, reset()]));
}

/**
 * Turns the external networks of the proxy into the stack's own. They stay, because the services
 * may also reach each other in them.
 */
export function ownNetworks(
  project: Project,
  services: readonly LabelledService[],
  remarks: Remark[],
): Record<string, YAMLMap> {
  const external = Object.entries(project.model.networks ?? {}).filter(
    ([, network]) => network.external === true,
  );
  const joins = ({ service }: LabelledService, key: string): boolean =>
    Object.hasOwn(service.networks ?? {}, key);
  const names = services.flatMap(({ labels }) =>
    ["docker", "swarm"].flatMap((each) => labels.get(`${each}.network`)?.value ?? []),
  );
  let found = external.filter(
    ([key, { name }]) =>
      names.includes(name) || services.some((each) => each.isProxy && joins(each, key)),
  );
  const about = (key: string) => ({
    name: `networks.${key}`,
    place: project.locate(["networks", key]),
  });
  if (found.length === 0 && !services.some(({ isProxy }) => isProxy)) {
    found = external.filter(([key]) => services.some((each) => joins(each, key)));
    if (found.length > 1) {
      remarks.push(
        ...found.map(([key]) =>
          todo(about(key), "if this is the network of Traefik, remove `external`"),
        ),
      );
      return {};
    }
  }
  found = external.filter((entry) => found.includes(entry) || /traefik/i.test(entry[1].name));
  remarks.push(
    ...found.map(([key]) =>
      note(about(key), "now belongs to the stack, so other stacks are not in it"),
    ),
  );
  return Object.fromEntries(
    found.map(([key]) => [key, Object.assign(new YAMLMap(), { tag: "!override", flow: true })]),
  );
}

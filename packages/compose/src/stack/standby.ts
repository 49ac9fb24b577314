// `x-standby` of a volume, which becomes the labels `waggle.standby.…` of the services that mount it.
import type { ComposeModel, Volume } from "../model/project.ts";
import type { Service } from "../model/service.ts";
import { suggest } from "../shapes/suggest.ts";
import { parseDuration } from "../units.ts";
import type { Report } from "./report.ts";

const KEY = "x-standby";
const LABEL = "waggle.standby.";
const PIN_LABEL = "waggle.pin-volumes";

/** For each setting, its default and the range that managers accept. */
const SETTINGS = {
  every: { usual: "5m", least: "2s", most: "7d" },
  max_pause: { usual: "5s", least: "100ms", most: "5m" },
} as const;

type Settings = Readonly<Record<keyof typeof SETTINGS, string>>;

/** The labels of standby copies, by the key of each service. Reports each `x-standby` that would have no effect. */
export function standbyLabelsOf(
  model: ComposeModel,
  root: Report,
): Map<string, Record<string, string>> {
  reportMisplaced(model, root);
  const labels = new Map<string, Record<string, string>>();
  for (const [name, volume] of Object.entries(model.volumes ?? {})) {
    const report = root.at("volumes", name, KEY);
    const settings = readSettings(volume[KEY], report);
    if (settings === undefined) continue;
    for (const key of usersOf(model, name, volume, report)) {
      const own = labels.get(key) ?? {};
      for (const [setting, text] of Object.entries(settings)) {
        const label = LABEL + setting.replace("_", "-");
        if (msOf(text) <= msOf(own[label] ?? text)) own[label] = text;
      }
      labels.set(key, own);
      if (Object.keys(model.services[key]?.deploy?.labels ?? {}).some((each) => each in own))
        report.refuse(`${key} also has labels ${LABEL}*. Keep one of the two`);
    }
  }
  return labels;
}

/** Compose ignores unknown keys that start with `x-`, so a mistake would leave the data without a copy. */
function reportMisplaced(model: ComposeModel, root: Report): void {
  const move = `has no effect here. Write it in a volume of the top-level \`volumes\`. For a folder, or a volume of the image, write \`${LABEL}every: 5m\` in \`deploy.labels\``;
  const volumes = Object.entries(model.volumes ?? {});
  // At the top level, the key may hold an anchor.
  if (KEY in model && !volumes.some(([, volume]) => KEY in volume)) root.at(KEY).notice(move);
  for (const [key, service] of Object.entries(model.services)) {
    const at = root.at("services", key);
    if (KEY in service) at.at(KEY).refuse(move);
    if (KEY in (service.deploy ?? {})) at.at("deploy", KEY).refuse(move);
    for (const [index, mount] of (service.volumes ?? []).entries())
      if (KEY in { ...mount, ...mount.volume }) at.at("volumes", index, KEY).refuse(move);
  }
  for (const [name, volume] of volumes)
    for (const key of Object.keys(volume))
      if (key !== KEY && suggest(key, [KEY]) !== "")
        root.at("volumes", name, key).notice(`has no effect. For a standby copy, write \`${KEY}\``);
}

/** Reads a mapping, a duration, or `true`. `undefined` if the volume gets no standby. */
function readSettings(given: unknown, report: Report): Settings | undefined {
  if (given === null) report.notice("is empty, so the volume gets no standby copy. Write `5m`");
  // The value of a variable is a text.
  if ([undefined, null, false, "false"].some((off) => off === given)) return undefined;
  const isMapping = typeof given === "object" && !Array.isArray(given);
  const every = given === true || given === "true" ? undefined : given;
  const values: Record<string, unknown> = isMapping ? { ...given } : { every };
  for (const key of Object.keys(values).filter((each) => !Object.hasOwn(SETTINGS, each)))
    report.at(key).refuse("unknown key. Write `every` or `max_pause`");
  const read = (key: keyof Settings): string => {
    const { usual, least, most } = SETTINGS[key];
    const value = values[key] ?? usual;
    const text = typeof value === "string" ? value : "";
    if (!(msOf(text) >= msOf(least) && msOf(text) <= msOf(most)))
      (isMapping ? report.at(key) : report).refuse(
        `write a duration with its unit, from ${least} to ${most}, such as ${usual}`,
      );
    // Labels have fewer units than Compose.
    return /^(?:\d+(?:ms|[smhd]))+$/.test(text) ? text : `${Math.round(msOf(text))}ms`;
  };
  return { every: read("every"), max_pause: read("max_pause") };
}

function msOf(duration: string): number {
  return (parseDuration(duration) ?? 0) / 1e6;
}

/** The keys of the services that are pinned to the volume's node. */
function usersOf(model: ComposeModel, name: string, volume: Volume, report: Report): string[] {
  const users = Object.entries(model.services).flatMap(([key, service]) =>
    (service.volumes ?? [])
      .filter(({ type, source }) => type === "volume" && source === name)
      .map((mount) => {
        const labels = { ...volume.labels, ...mount.volume?.labels };
        return { key, obstacle: obstacleOf({ ...volume, labels }, key, service) };
      }),
  );
  const keys = users.filter(({ obstacle }) => obstacle === undefined).map(({ key }) => key);
  if (keys.length === 0)
    report.refuse(`only a pinned volume can have a standby copy, but ${users[0]?.obstacle}`);
  return keys;
}

/** Why the service does not pin the volume. */
function obstacleOf(volume: Volume, key: string, { deploy }: Service): string | undefined {
  if ((volume.driver ?? "local") !== "local") return `the driver ${volume.driver} has its data`;
  if (volume.driver_opts?.["type"] !== undefined) return "`driver_opts` mounts other storage";
  if (volume.labels?.[PIN_LABEL] === "false") return `it has the label ${PIN_LABEL}=false`;
  if (deploy?.labels?.[PIN_LABEL] === "false") return `${key} has the label ${PIN_LABEL}=false`;
  if (deploy?.mode?.startsWith("global") !== true) return undefined;
  return `${key} is global, so each node has its own data`;
}

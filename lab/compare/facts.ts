/**
 * What was seen on one side: a value as JSON for each path, such as
 * `fields/full/container.Config.User`.
 */
export type Facts = Map<string, string>;

/** Texts that differ from run to run, also within Docker Swarm. */
const RANDOM_TEXTS: readonly (readonly [RegExp, string])[] = [
  [/(?!0001)\d{4}-\d\d-\d\dT[\d:.]+(Z|[+-]\d\d:\d\d)/g, "<time>"],
  [/SWM(TKN|KEY)-1-[\w+/-]+/g, "<token>"],
  [/\b[0-9a-f]{64}\b/g, "<hex>"],
  [/\b[0-9a-z]{25}\b/g, "<id>"],
  // The Engine's default bridge gives addresses in the order of the starts.
  [/172\.17\.0\.\d+/g, "<bridge>"],
  [/\b[0-9a-f]{2}(:[0-9a-f]{2}){5}\b/g, "<mac>"],
];

/** Of these fields, only the presence counts. */
const RANDOM_FIELDS =
  /\.(Version\.Index|JobIteration\.Index|PID|Pid|TrustRoot|CertIssuer\w+|SandboxKey|time|timeNano|[\w.]*vxlanid_list)$/;

const EMPTY: ReadonlySet<string> = new Set(["null", "{}", "[]", '""', "0", "false"]);

/** Lists of plain values are one fact. */
export function* flatten(path: string, value: unknown): Iterable<readonly [string, string]> {
  const isObject = (one: unknown): one is object => typeof one === "object" && one !== null;
  const isNested = Array.isArray(value) ? value.some(isObject) : isObject(value);
  const entries = isNested ? Object.entries(value as object) : [];
  for (const [key, inner] of entries) yield* flatten(`${path}.${key}`, inner);
  if (entries.length > 0) return;
  const json = JSON.stringify(value);
  if (RANDOM_FIELDS.test(path) && !EMPTY.has(json)) yield [path, "<any>"];
  else yield [path, RANDOM_TEXTS.reduce((text, [from, to]) => text.replaceAll(from, to), json)];
}

/** Removes empty values at any depth. The Engine treats them like absent ones. */
export function withoutEmpty(value: unknown): unknown {
  return JSON.parse(JSON.stringify(value), function (this: unknown, _key, inner: unknown) {
    return !Array.isArray(this) && EMPTY.has(JSON.stringify(inner)) ? undefined : inner;
  });
}

export interface Difference {
  readonly path: string;
  /** JSON, or `nothing`. */
  readonly docker: string;
  readonly waggle: string;
  /** The output of `deploy`, for a Compose project. */
  readonly printed?: string;
}

/**
 * An empty value that only Waggle sends is no difference. One that only Docker sends is, because
 * clients may read it. If the status of an answer differs, its content is not compared.
 */
export function compare(docker: Facts, waggle: Facts): Difference[] {
  const paths = [...new Set([...docker.keys(), ...waggle.keys()])].sort();
  const all = paths
    .map((path) => ({
      path,
      docker: docker.get(path) ?? "nothing",
      waggle: waggle.get(path) ?? "nothing",
    }))
    .filter(({ path, docker: theirs, waggle: ours }) => {
      if (theirs === ours) return false;
      if (theirs === "nothing" || theirs === "null") return ours !== "nothing" && !EMPTY.has(ours);
      // The content of Waggle's object is reported.
      return theirs !== "{}" || !paths.some((other) => other.startsWith(`${path}.`));
    });
  const answers = all.flatMap(({ path }) => /^(.*\.)status$/.exec(path)?.[1] ?? []);
  return all.filter(({ path }) =>
    answers.every((answer) => !path.startsWith(answer) || path === `${answer}status`),
  );
}

// Projects for what the public files lack. `answers.jsonl` has what docker-compose says about each.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { type Files, service } from "./memory.ts";
import type { Answer, Question } from "./oracle.ts";

export type Case = readonly [title: string, files: Files | string, options?: Partial<Question>];

export const ANSWERS_FILE: string = join(import.meta.dirname, "answers.jsonl");

export function readAnswers(): Map<string, Answer> {
  const lines = readFileSync(ANSWERS_FILE, "utf8").trim().split("\n");
  return new Map(lines.map((line) => JSON.parse(line) as [string, Answer]));
}

const overridden = (base: string, override: string, more: Files = {}): Files => ({
  "compose.yaml": base,
  "compose.override.yaml": override,
  ...more,
});
const block = (key: string, text: string): string[] => [
  `${key}: |-`,
  ...text.split("\n").map((line) => `  ${line}`),
];
const TWO_PROFILES =
  "services: {a: {image: i}, b: {image: i, profiles: [x], networks: [n]}, c: {image: i, profiles: [y]}}\nnetworks: {n: }";

// prettier-ignore
const YAML: readonly Case[] = [
  ["numbers", service("environment: {a: 0440, b: 0o17, c: 0X1F, d: 1_000, e: 1.0, f: 1e3, g: 1.5e10, h: 12345678901234567890, i: 123456789012345678901234, j: 09, k: 0b11, l: +1, m: .5, n: 0.00001, o: -0, p: 123e4567, q: _1, r: -0x1}")],
  ["words that are no booleans", service("restart: no", "tty: yes", "environment: {a: yes, b: True, c: ~, d: 22:22, e: !!str 1, f: !own 1, on: off}")],
  ["dates", `${service("environment: {a: 2024-01-02, b: 2024-1-2 3:04:05, c: 2024-02-30, d: 2024-01-02T03:04:05.50+02:00}")}x-a: [2024-01-02, 1.0, $$b]`],
  ["anchors and merge keys", `x-a: &a {user: a, tty: true}\nx-b: &b {user: b, init: true, image: b}\nx-c: &c [d]\n${service("<<: [*a, *b]", "dns: *c")}`],
  ["lines that are indented too little", `${service("command: [", "a, # it's ]", '"b]"')}]\n    user: "a\nb"\n    hostname: 'c\n    ''d'\n    labels: {\n  a: b\n}`],
  ["a comment right after a quote, and an escaped single quote", service('user: "a"#b', String.raw`hostname: "\'c\'"`)],
  ["a dash in brackets", service("command: [wget, -O, -, a, -]")],
  ["a block of text at the end of a file without a line break", service("command:", "- |", "  a", "- |", "  b").trimEnd()],
  ["several documents", `%YAML 1.1\n---\n${service("user: yes")}---\n${service("tty: true")}`],
  ["JSON", '{\n\t"services": {"a": {"image": "i"}}\n}'],
  ["names of properties of objects", "services: {__proto__: {image: i, environment: {__proto__: a, constructor: $toString}}, constructor: {image: i, depends_on: [__proto__]}}"],
  ["an alias as a key", `x-a: &a A\nx-n: &n n\n${service("environment:", "  *a: b", "  C: d", "networks:", "  *n:")}networks:\n  *n:\n`],
  ["an anchor of an earlier document", `x-a: &a {user: a}\n---\n${service("<<: *a")}`],
  ["text that was encoded twice", service("user: \u00E2\u0080\u0099 # \u0092\u007F")],
  ["only an extension", "x-a: 1"],
];

// prettier-ignore
const VARIABLES: readonly Case[] = [
  ["references", service("labels:", ...["$A ${A}b $$A $ $1", "${E:-a} ${E-b} ${U-c}", "${E:+a} ${E+b} ${U+c} ${A:+d-e}", "${U:-${E:-${A}}}", "${A:-${U:?no}}", "${E?no}", "${U:-{}}", "${U:-{{a}}}", "${A:-{{a}}}", "${U:-$${b}}", "$U", "$PWD $COMPOSE_PROJECT_NAME"].map((text, index) => `  l${index}: '${text}'`), "  $A: key"), { env: { A: "1", E: "" } }],
  ["variables in numbers and booleans", service("scale: $N", "init: $B", "cpus: 0.$N", "ulimits: {nofile: $N}", "ports: [{target: $N, published: $N}]"), { env: { N: "3", B: "false" } }],
  ["the shell wins over .env", { "compose.yaml": service("user: $A $B $C"), ".env": "A=file\nB=$A\nC=${B}c" }, { env: { A: "shell" } }],
  ["files of variables replace .env", { "compose.yaml": service("user: $A $B $C"), ".env": "C=0", one: "A=1\nB=1", two: "B=2$A" }, { envFiles: ["one", "two"] }],
  ["COMPOSE_ENV_FILES", { "compose.yaml": service("user: $A"), one: "A=1" }, { env: { COMPOSE_ENV_FILES: "one" } }],
  ["COMPOSE_DISABLE_ENV_FILE", { "compose.yaml": service("user: a$A"), ".env": "A=1" }, { env: { COMPOSE_DISABLE_ENV_FILE: "true" } }],
  ["the syntax of env_file", { "compose.yaml": service("env_file: e"), e: ["# a", "A = 1", "B=a #b", "C=a#b", 'D="a" # b', String.raw`E='$A\'\n\\'`, String.raw`F="$A\0101\c\$A\n\"\\n"`, "export\tG: g", "H=", 'I="a\nb"', "S", "U", "a.b-c[0]=d", ""].join("\n") }, { env: { S: "shell" } }],
  ["env_file and environment together", { "compose.yaml": service("env_file: [e, {path: r, format: raw}, {path: missing, required: false}]", "environment: [B, Z=z, S, =x]"), e: "A=$Z\nB=1\nZ=e\nD=$A\n", r: ' R="a" # b\n#c\nT\nD= $A \n' }, { env: { S: "s", T: "t" } }],
  ["a comment of .env in Latin-1", { "compose.yaml": service("user: $A", "env_file: .env"), ".env": Buffer.from("# café\nA=1\n", "latin1") }],
  ["label_file", { "compose.yaml": service("label_file: [l, m]", "labels: [c=own, d]"), l: "a=1$S\nc=1\n", m: "a=2\nb=$a\n" }, { env: { S: "s" } }],
];

// prettier-ignore
const FILES: readonly Case[] = [
  ["files in a folder above", { ...overridden(service("user: $A"), service("tty: true")), ".env": "A=1", "sub/other": "" }, { directory: "sub" }],
  ["the order of the names of files", { "compose.yml": service("user: a"), "docker-compose.yml": service("user: b"), "docker-compose.override.yml": service("tty: true") }],
  ["named files leave out the override", overridden(service(), service("tty: true"), { "sub/b.yaml": service("build: ./c") }), { files: ["compose.yaml", "sub/b.yaml"] }],
  ["COMPOSE_FILE in .env", { ".env": "A=1\nCOMPOSE_FILE=sub/a.yaml:b.yaml", "sub/a.yaml": service("user: $A$B"), "b.yaml": service("build: ."), "sub/.env": "A=2\nB=3" }],
  ["a project directory", { "a.yaml": service("build: .", "user: $A"), "sub/.env": "A=1" }, { files: ["a.yaml"], projectDirectory: "sub" }],
  ["the last name", overridden(`name: one\n${service()}`, "name: _My $A"), { env: { A: "Two" } }],
  ["a given name", `name: one\n${service()}`, { name: "two", env: { COMPOSE_PROJECT_NAME: "three" } }],
  ["no profile", TWO_PROFILES],
  ["a profile", TWO_PROFILES, { profiles: ["x"], env: { COMPOSE_PROFILES: "y" } }],
  ["COMPOSE_PROFILES", TWO_PROFILES, { env: { COMPOSE_PROFILES: "z, y" } }],
  ["an empty profile", service("profiles: ['${OFF:-}']")],
  ["an empty profile beside an active one", service("profiles: ['']"), { env: { COMPOSE_PROFILES: "x" } }],
  ["all profiles", TWO_PROFILES, { profiles: ["*"] }],
  ["an optional dependency on an inactive service", `${service("depends_on: {b: {condition: service_started, required: false}}")}  b: {profiles: [x], env_file: missing}`],
];

// prettier-ignore
const MERGING: readonly Case[] = [
  ["merging mappings", overridden(service("environment: [A=1, B=2]", "labels: {a: 1}", "sysctls: {a: 1}", "ulimits: {a: {soft: 1, hard: 2}}", "build: b", "logging: {driver: a, options: {a: 1}}", "networks: {default: {aliases: [a]}}"), service("environment: {B: , C: 3}", "labels: [b=2]", "sysctls: [a=2]", "ulimits: {a: 3}", "build: {target: t}", "logging: {options: {b: 2}}", "networks: [default]"))],
  ["merging lists", overridden(service("dns: a", "ports: [1, '2:2']", "volumes: [/a:/a, /b:/b]", "security_opt: [a]", "extra_hosts: {a: '1'}", "command: a b", "healthcheck: {test: [CMD, a]}", "devices: [/a:/b]"), service("dns: [b, a]", "ports: ['0.0.0.0:2:2', {target: 2, published: 2}]", "volumes: [/c:/a/]", "security_opt: [b, a]", "extra_hosts: [a=1, 'b:2']", "command: [c]", "healthcheck: {test: b}", "devices: [/c:/b]"))],
  ["merging dependencies and drivers", overridden(`${service("depends_on: {b: {condition: service_healthy, restart: true}}", "logging: {driver: a, options: {a: 1}}")}  b: {image: i}`, service("depends_on: [b]", "logging: {driver: b}"))],
  ["merging null and extensions", overridden(`${service("user: a", "ports: [1]", "command: a")}x-a: {b: [1], c: 1}`, `${service("user:", "ports:", "command:")}x-a: {b: [2], d: 2}`)],
  ["!reset and !override", overridden(`${service("user: a", "ports: [1]", "dns: [a]", "environment: {A: 1, B: 2}", "labels: {a: 1}")}  b: {image: i}`, `${service("user: !reset null", "ports: !override [2]", "dns: !reset []", "environment: {A: !reset }", "labels: !override {b: 2}", "tty: !reset")}  b: !reset`)],
  ["merging one of two limits", overridden(service("ulimits: {a: {soft: 1, hard: 5}}"), service("ulimits: {a: {soft: 2}}"))],
  ["an empty override", overridden(service(), "# nothing\n")],
  ["extends in one file", `${service("extends: b", "dns: [a]", "user: !reset", "cap_add: !override [A]")}  b: {extends: {service: c}, dns: [b], user: b, cap_add: [B]}\n  c: {image: c, depends_on: [d]}\n  d: {image: d}`],
  ["extends across files", { "compose.yaml": service("extends: {file: sub/b.yaml, service: b}"), "sub/b.yaml": "services: {b: {extends: {file: deep/c.yaml, service: c}, env_file: e, build: {target: $A}}, unused: {wrong: 1}}", "sub/e": "E=1", "sub/deep/c.yaml": "services: {c: {volumes: [./x:/x]}}" }, { env: { A: "a" } }],
  ["extends in an override", overridden(service("user: a", "dns: [a]"), `${service("extends: b", "dns: !override [c]")}  b: {image: i, user: !reset , dns: [b]}`)],
  ["include", { "compose.yaml": `include: [sub/b.yaml]\n${service("extends: b")}  b: {user: $A$B, dns: !reset }`, ".env": "A=outer", "sub/.env": "A=inner\nB=b", "sub/b.yaml": "name: other\nx-a: 1\nservices: {b: {build: {}, dns: a, environment: [B], hostname: $A$B, secrets: [s]}}\nsecrets: {s: {file: s}}" }],
  ["include in its long form", { "compose.yaml": "include: [{path: [sub/a.yaml, b.yaml], env_file: e, project_directory: dir}]", "sub/a.yaml": service("build: .", "user: $A"), "b.yaml": service("tty: true"), e: "A=1", "dir/.env": "A=2" }],
  ["one file that is included twice", { "compose.yaml": "include: [a.yaml, b.yaml]", "a.yaml": `include: [c.yaml]\n${service("user: a")}`, "b.yaml": `include: [c.yaml]\n${service("user: b")}`, "c.yaml": service("group_add: [c]", "ports: [1]") }],
];

// prettier-ignore
const KEYS: readonly Case[] = [
  ["commands", service(...block("command", String.raw`a "b c" 'd\e' f\ g "h\"\n" "" i\tj $$(k "l") #m "(n)"; dropped`), ...block("entrypoint", "a \\\n `b c` 2>d"))],
  ["empty commands", service("command: ''", "entrypoint: []")],
  ["ports", service("ports: [80, '8000-8001:99-100', '7000-7002:70', '[::1]:1:2/udp', '::1:3:4', '127.0.0.1::5', '0:6', 8/SCTP, '010:011', 30-31, {target: 15, published: 16-17, mode: host, name: n}]", "expose: [1, '1', 2-3]")],
  ["mounts", `${service(String.raw`volumes: [/a, './b:/b/:ro,z', '~/c:/c', 'vv:/d:nocopy,cached', 'C:\x:/e', ab, '/f/../g/:/f:rshared', {type: bind, source: x, target: /h, bind: {create_host_path: false}}, {type: tmpfs, target: /i, tmpfs: {size: 1m, mode: 0755}}, 'ww:/j']`, "tmpfs: /k:size=1m")}volumes: {vv: {driver: local, driver_opts: {o: bind, device: ./data}}, ww: {external: {name: x}}, unused: }`, { env: { HOME: "/users/me" } }],
  ["configs and secrets", `${service("secrets: [s, {source: s, target: t, mode: 0440}]", "configs: [c, {source: d, mode: '440', uid: '1'}]")}secrets: {s: {environment: A}}\nconfigs: {c: {external: true}, d: {content: $$a $A}}`, { env: { A: "a" } }],
  ["builds", `${service("build: {context: 'https://example.test/a.git#b', ssh: [default], args: [A, U, B=1], provenance: true, additional_contexts: [a=b, 'c=service:c'], no_cache_filter: a, shm_size: 1k}")}  c: {build: {dockerfile_inline: FROM a}}`, { env: { A: "a" } }],
  ["limits", service("cpus: 0.1", "mem_limit: 1.5GB", "memswap_limit: -1", "shm_size: 64 mib", "scale: 0", "gpus: all", "ulimits: {a: 1, b: {soft: 0, hard: 2}}", "blkio_config: {weight_device: [{path: /a, weight: 1}], device_read_bps: [{path: /a, rate: 1m}]}", "deploy: {resources: {limits: {cpus: '0.1', memory: 1536m}, reservations: {devices: [{capabilities: [gpu]}]}}}")],
  ["times", service("stop_grace_period: 1d1.5s", "healthcheck: {interval: '0', timeout: 90s, start_period: 1500us, start_interval: 0.5h, retries: 0}", "deploy: {update_config: {delay: 0s, monitor: 10000ms, parallelism: 0}}")],
  ["implied dependencies", `${service("links: ['b:x']", "volumes_from: ['c:ro', 'container:x']", "network_mode: service:d", "extra_hosts: ['b:1,2', 'a=[::1]', 'c:::1']", "pull_policy: if_not_present")}  b: {image: i}\n  c: {image: i}\n  d: {image: i}`],
  ["hooks, models and providers", `${service("post_start: [{command: a b, environment: [A]}]", "pre_start: [{}]", "models: [m]", "develop: {watch: [{path: a, action: rebuild, ignore: b}]}")}  b: {provider: {type: a, options: {a: 1, b: [x, true]}}}\nmodels: {m: {model: x}}`],
  ["empty names and contexts", `${service("build: $UNSET", "networks: [n]", "secrets: [{source: s, target: $UNSET}]")}networks: {n: {name: $UNSET}}\nsecrets: {s: {file: s}}`],
  ["networks", `${service("networks: {default: , n: {priority: 1}, e: }")}networks: {default: {name: own}, n: {enable_ipv6: false, ipam: {config: [{subnet: 10.0.0.0/24}]}}, e: {external: true}}`],
];

/** Each has the place and a part of the loader's message. */
// prettier-ignore
export const REFUSED: readonly (readonly [message: string, files: Files | string, options?: Partial<Question>])[] = [
  ['4: the key "enviroment" is not allowed in services.a. Did you mean "environment"?', service("enviroment: {}")],
  ['5: the key "tagret" is not allowed in services.a.ports[0]. Did you mean "target"?', service("ports:", "- tagret: 80")],
  ['1: the key "web" is not allowed at the top of a Compose file. Check its indentation.', "web: {image: i}"],
  ["4: services.a.environment has no value.", service("environment:")],
  ["4: services.a.user must be a string, not a number. Put it in quotes.", service("user: 1000")],
  ["4: services.a.logging.options.compress must be a string or a number, not a boolean. Put it in quotes.", service("logging: {options: {compress: true}}")],
  ["4: services.a.build.sbom has no value.", service("build: {sbom: }")],
  ["1: version must be a string", `version: 3\n${service()}`],
  ["5: services.a.labels[0] must be NAME=value.", service("labels:", "- a=b: c")],
  ["4: services.a.environment has a name that ends with a space.", service("environment: [A = 1]")],
  ['4: services.a.tty must be true or false, not "1".', service("tty: '1'")],
  ["4: services.a.stop_grace_period must be a time with units", service("stop_grace_period: '10'")],
  ["4: services.a.mem_limit must be a size", service("mem_limit: $UNSET")],
  ["tmpfs.mode must be a number without quotes", service("volumes: [{type: tmpfs, target: /a, tmpfs: {mode: '1777'}}]")],
  ["4: services.a.oom_score_adj must be at most 1000.", service("oom_score_adj: 1001")],
  ['Did you mean "service_healthy"?', service("depends_on: {b: {condition: service_healty}}")],
  ['4: services.a.depends_on.b needs the key "condition".', service("depends_on: {b: {restart: true}}")],
  ['4: services.a.security_opt has "a" twice.', service("security_opt: [a, a]")],
  ["4: services.a.command cannot be split into words", service("command: a (b)")],
  ["but localhost is not an IP address.", service("ports: ['localhost:1:2']")],
  ["but its ranges differ in length.", service("ports: ['1:2-3']")],
  ["with ports up to 65535.", service("ports: [65536]")],
  ['4: services.a.volumes[0] is ":/a", but', service("volumes: ['$UNSET:/a']")],
  ['names "data", which is not in the top-level volumes. Add it there, or write ./data for a folder.', service("volumes: ['data:/a']")],
  ['4: services.a.networks.constructor names "constructor", which is not', service("networks: [constructor]")],
  ["5: services.a.volumes[0] is a second mount at /a.", service("tmpfs: /a", "volumes: [/a]")],
  ["2: services.a needs an image or a build.", "services:\n  a: {}"],
  ['services has the name "a b".', "services: {a b: {image: i}}"],
  ["4: services.a.network_mode and networks exclude each other.", service("network_mode: host", "networks: [default]")],
  ["4: services.a.healthcheck.test must start with CMD", service("healthcheck: {test: [curl]}")],
  ["4: services.a.mem_limit differs from deploy.resources.limits.memory.", service("mem_limit: 1g", "deploy: {resources: {limits: {cpus: 1}}}")],
  ["4: services.a.container_name must be unique", service("container_name: cc", "scale: 2")],
  ["5: services.b.container_name is also that of the service a.", `${service("container_name: cc")}  b: {image: i, container_name: cc}`],
  ["leads to a cycle: a → b → a.", `${service("depends_on: [b]")}  b: {image: i, links: [a]}`],
  ['names "b", which needs the profile x.', `${service("depends_on: [b]")}  b: {image: i, profiles: [x]}`],
  ['volumes.v is external, so it cannot have "driver".', "volumes: {v: {external: true, driver: a}}"],
  ["secrets.s may have only one of file, environment.", "secrets: {s: {file: a, environment: B}}"],
  ["configs.c needs one of file, environment, content", "configs: {c: {name: a}}"],
  ["4: the variable A needs a value: set it to 1", service("user: ${A:?set it to $B}"), { env: { A: "", B: "1" } }],
  ["4: a reference to a variable is malformed.", service("user: ${A:b}")],
  [".env:3: this line is not NAME=value.", { "compose.yaml": service(), ".env": 'A="\n"\nB C=1' }],
  [".env:1: the quote of this value is never closed.", { "compose.yaml": service(), ".env": "A='b\n" }],
  ["4: /home/My.App/missing does not exist.", service("env_file: missing")],
  ["services extend each other", `${service("extends: b")}  b: {extends: a}`],
  ['4: services.a.extends names "bse", which is no service', `${service("extends: bse")}  base: {image: i}`],
  ["b.yaml:1: files include each other", { "compose.yaml": "include: [b.yaml]", "b.yaml": "include: [compose.yaml]" }],
  ['b.yaml:1: the key "servces" is not allowed at the top', { "compose.yaml": `include: [b.yaml]\n${service()}`, "b.yaml": "servces: {b: {image: i}}" }],
  ['b.yaml:2: the key "imag" is not allowed', { "compose.yaml": service("extends: {file: b.yaml, service: b}"), "b.yaml": "services:\n  b: {imag: i}" }],
  ['"My" cannot be the name of a project.', service(), { name: "My" }],
  ["compose.yaml is empty.", "version: '3'"],
  ["4: this document is empty.", `${service()}---\n`],
  ['4: the key "image" is already in line 3.', service("image: j")],
  ['4: a key must be a string. Write "80" in quotes.', service("labels: {80: a}")],
  ["2: this line is indented with a tab.", "services:\n\ta:\n\t\timage: i"],
  ["4: this is not valid YAML. Check the indentation", service("user: a: b")],
  ["4: *b needs an anchor", service("labels: &b {a: *b}")],
  ["4: this line has a control character.", service("user: a\x01")],
];

export const ACCEPTED: readonly Case[] = [...YAML, ...VARIABLES, ...FILES, ...MERGING, ...KEYS];

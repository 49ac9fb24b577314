import { expect, test } from "vitest";
import { compareApis } from "../../api/compare-apis.ts";
import { parseReport } from "../../api/report.ts";

/** Options that users pass in, and a node that they get. */
const base = `
  export interface Options { readonly name: string; readonly limit?: number | undefined; readonly deep?: { readonly a?: string } }
  export interface Status { readonly term: number; readonly leader: string | undefined; readonly role: Role }
  export type Role = "leader" | "follower";
  export type Event = { readonly type: "up"; readonly at: number } | { readonly type: "down" };
  export interface Running { status(): Status; stop(force?: boolean): Promise<void>; subscribe(listener: (event: Event) => void): () => void }
  export function start(options: Options, port?: number): Running;
  export class Refused extends Error { constructor(code: string); readonly code: string }
  export function isRefused(value: unknown): value is Refused;
  export function first<T>(all: readonly T[]): T | undefined;
  export type Draft<T extends Status> = T extends Status ? Omit<T, "term"> : never;
  export type Loose<T> = { readonly [K in keyof T]?: T[K] };
  export interface Pair<A, B extends keyof Options> { readonly a: A; readonly b: B }
  export interface Mode { readonly type: "counted"; readonly count: number }
  export const LIMIT = 5;
`;

interface Case {
  readonly title: string;
  readonly from: string;
  readonly to: string;
  readonly lost: readonly string[];
}

const cases: readonly Case[] = [
  {
    title: "an export is removed",
    from: "export const LIMIT = 5;",
    to: "",
    lost: ["LIMIT was removed"],
  },
  {
    title: "a parameter becomes required",
    from: "port?: number",
    to: "port: number",
    lost: ["start, argument port is now required"],
  },
  {
    title: "a parameter that may be undefined becomes required",
    from: "port?: number",
    to: "port: number | undefined",
    lost: ["start, argument port is now required"],
  },
  {
    title: "a parameter is added",
    from: "port?: number",
    to: "port?: number, host?: string",
    lost: [],
  },
  {
    title: "a required parameter is added",
    from: "port?: number",
    to: "port: number | undefined, host: string",
    lost: ["start, argument port is now required", "start, argument host is new and required"],
  },
  {
    title: "a parameter is removed",
    from: ", port?: number",
    to: "",
    lost: ["start, argument port was removed"],
  },
  {
    title: "a parameter of a method accepts less",
    from: "stop(force?: boolean)",
    to: "stop(force?: true)",
    lost: ["Running.stop, argument force no longer takes `false`"],
  },
  {
    title: "an option is removed",
    from: "readonly limit?: number | undefined;",
    to: "",
    lost: ["Options.limit was removed"],
  },
  {
    title: "an option inside an option is removed",
    from: "readonly a?: string",
    to: "",
    lost: ["Options.deep.a was removed"],
  },
  {
    title: "an option accepts less",
    from: "limit?: number | undefined",
    to: "limit?: number",
    lost: ["Options.limit may no longer be undefined"],
  },
  {
    title: "an option accepts more",
    from: "limit?: number | undefined",
    to: "limit?: number | string | undefined",
    lost: [],
  },
  {
    title: "an input type gets a required field",
    from: "readonly name: string;",
    to: "readonly name: string; readonly id: string;",
    lost: ["Options.id is new and required"],
  },
  {
    title: "an input type gets an optional field",
    from: "readonly name: string;",
    to: "readonly name: string; readonly id?: string;",
    lost: [],
  },
  {
    title: "a field of an input type becomes optional",
    from: "readonly name: string;",
    to: "readonly name?: string;",
    lost: [],
  },
  {
    title: "a result gets a field",
    from: "readonly term: number;",
    to: "readonly term: number; readonly id: string;",
    lost: [],
  },
  {
    title: "a result loses a field",
    from: "readonly term: number;",
    to: "",
    lost: ["Status.term was removed"],
  },
  {
    title: "a field of a result becomes optional",
    from: "readonly term: number;",
    to: "readonly term?: number;",
    lost: ["Status.term may now be missing"],
  },
  {
    title: "a field of a result can be undefined",
    from: "readonly term: number;",
    to: "readonly term: number | undefined;",
    lost: ["Status.term may now be undefined"],
  },
  {
    title: "a field of a result has another type",
    from: "readonly term: number;",
    to: "readonly term: string;",
    lost: ["Status.term was `number`, is `string`"],
  },
  {
    title: "a function returns less",
    from: "port?: number): Running",
    to: 'port?: number): Pick<Running, "status" | "stop">',
    lost: ["start, result.subscribe was removed"],
  },
  {
    title: "a function returns nothing",
    from: "port?: number): Running",
    to: "port?: number): void",
    lost: ["start, result was `Running`, is `void`"],
  },
  {
    title: "a method without a result gets one",
    from: "(event: Event) => void): () => void",
    to: "(event: Event) => void): () => boolean",
    lost: [],
  },
  {
    title: "a list of names gets another name",
    from: `"leader" | "follower"`,
    to: `"leader" | "follower" | "learner"`,
    lost: [],
  },
  {
    title: "a list of names loses a name",
    from: `"leader" | "follower"`,
    to: `"leader"`,
    lost: ['Role no longer gives `"follower"`'],
  },
  {
    title: "a new event is added",
    from: `{ readonly type: "down" }`,
    to: `{ readonly type: "down" } | { readonly type: "left"; }`,
    lost: [],
  },
  {
    title: "a type becomes a union with a member that lacks its fields",
    from: 'export interface Mode { readonly type: "counted"; readonly count: number }',
    to: `
      export type Mode = Counted | Everywhere;
      export interface Counted { readonly type: "counted"; readonly count: number }
      export interface Everywhere { readonly type: "everywhere" }`,
    lost: ["Mode may now be `Everywhere`, which has no count"],
  },
  {
    title: "an event is removed",
    from: ` | { readonly type: "down" }`,
    to: "",
    lost: ['Event no longer gives `{ readonly type: "down"; }`'],
  },
  {
    title: "an event loses a field",
    from: `; readonly at: number`,
    to: ``,
    lost: ["Event.at was removed"],
  },
  {
    title: "a callback gets fewer arguments",
    from: "(event: Event) => void",
    to: "() => void",
    lost: ["Running.subscribe, argument listener, argument event was removed"],
  },
  {
    title: "a callback gets more arguments",
    from: "(event: Event) => void",
    to: "(event: Event, at: number) => void",
    lost: [],
  },
  {
    title: "a callback must return a value",
    from: "(event: Event) => void",
    to: "(event: Event) => string",
    lost: ["Running.subscribe, argument listener, result was `void`, is `string`"],
  },
  {
    title: "a constructor gets a required parameter",
    from: "constructor(code: string)",
    to: "constructor(code: string, at: number)",
    lost: ["Refused, argument at is new and required"],
  },
  {
    title: "a type guard returns a plain boolean",
    from: "value is Refused",
    to: "boolean",
    lost: ["isRefused no longer tells the type"],
  },
  {
    title: "a type parameter has another name",
    from: "first<T>(all: readonly T[]): T | undefined",
    to: "first<Item>(all: readonly Item[]): Item | undefined",
    lost: [],
  },
  {
    title: "a type parameter gets a constraint",
    from: "first<T>(",
    to: "first<T extends object>(",
    lost: ["first, type argument T is now limited"],
  },
  {
    title: "a mapped type is written differently",
    from: "[K in keyof T]?: T[K]",
    to: "[Key in keyof T]?: T[Key]",
    lost: [],
  },
  {
    title: "a generic type loses a field",
    from: 'Omit<T, "term">',
    to: 'Omit<T, "term" | "leader">',
    lost: ["Draft.leader was removed"],
  },
  {
    title: "a field of a generic type has another type",
    from: "readonly a: A",
    to: "readonly a: string",
    lost: ["Pair.a was `{ readonly A: unique symbol; }`, is `string`"],
  },
  {
    title: "a generic type gets another parameter",
    from: "Pair<A, B extends keyof Options>",
    to: "Pair<A, B extends keyof Options, C>",
    lost: ["Pair takes 3 type arguments, not 2"],
  },
  { title: "a constant has another value", from: "LIMIT = 5", to: "LIMIT = 6", lost: [] },
  {
    title: "a function becomes a constant with the same signature",
    from: "export function isRefused(value: unknown): value is Refused;",
    to: "export function isRefusal(value: unknown): value is Refused; export const isRefused: typeof isRefusal;",
    lost: [],
  },
  {
    title: "a type is renamed, with an alias",
    from: "export interface Options {",
    to: "export type Options = Settings; export interface Settings {",
    lost: [],
  },
  {
    title: "a type is renamed without an alias",
    from: "export interface Options {",
    to: "export interface Settings {",
    lost: ["Options was removed"],
  },
];

// One comparison for all cases, because it spends most of its time on the types of Node and the
// language.
const specifierOf = (index: number): string => `case-${index}`;
const changes = compareApis(
  new Map(cases.map((_, index) => [specifierOf(index), parseReport(base)])),
  new Map(
    cases.map(({ from, to }, index) => [specifierOf(index), parseReport(base.replace(from, to))]),
  ),
);

test.each(cases.map((one, index) => ({ ...one, index })))("$title", ({ from, lost, index }) => {
  const prefix = `${specifierOf(index)}: `;
  const found = changes.lost.filter((line) => line.startsWith(prefix));
  expect(base).toContain(from);
  expect(found.map((line) => line.slice(prefix.length))).toEqual(lost);
});

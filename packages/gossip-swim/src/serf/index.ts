/**
 * A member of a HashiCorp Serf cluster on Node.js: tags, graceful leaves, failures, events, queries
 * and keys.
 * @packageDocumentation
 */
export { type SerfMember, startSerfMember } from "./member.ts";

export type { SerfEvent, SerfUserEvent, TaggedMember, TaggedMemberEvent } from "./core/member.ts";
export type { SerfQuery } from "./core/queries.ts";
export type { SerfQueryResponse } from "./core/open-queries.ts";
export type { SerfStatus } from "./core/statuses.ts";
export type { Tags } from "./core/tags.ts";
export type { SerfMemberOptions, SerfQueryOptions } from "./options.ts";

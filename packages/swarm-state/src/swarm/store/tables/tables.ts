import type { Indexing } from "../../../core/model.ts";
import type { TableReader } from "../../../core/table.ts";
import type { PerKind } from "../../../core/tables.ts";
import type { SwarmObject } from "../../objects/object.ts";
import { AnnotationIndex } from "./annotation-index.ts";
import { entriesToCompare, indexEntries } from "./index-keys.ts";
import { nameOf } from "./name-index.ts";

/** Read access to the objects of a swarm. */
export type SwarmTables = PerKind<TableReader<SwarmObject>>;

export const swarmIndexing: Indexing<SwarmObject> = {
  entriesOf: indexEntries,
  entriesToCompare,
  nameOf,
  createSummary: () => new AnnotationIndex(),
};

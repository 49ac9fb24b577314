import type { FileContent } from "@waggle/swarm-state";
import { convert } from "../json/codec.ts";
import { field, record, type RecordCodec, shown } from "../json/record.ts";
import { optional, text, textMap, word } from "../json/values.ts";
import type { FileSpecJson } from "../types/objects.ts";

interface Templating {
  readonly name: "golang";
}

export const templating: RecordCodec<Templating> = record<Templating>("Driver", {
  fields: {
    name: field(
      "Name",
      word(["golang"], { unknown: (name) => `unknown templating driver: ${name}` }),
    ),
  },
  refused: { Options: "the templating driver golang has none" },
});

const fields = {
  name: field("Name", text),
  labels: shown("Labels", textMap),
  data: field("Data", text),
  templating: field(
    "Templating",
    optional(convert(templating, { read: ({ name }) => name, write: (name) => ({ name }) })),
  ),
} as const;

export const secretSpec: RecordCodec<FileContent, FileSpecJson> = record<FileContent, FileSpecJson>(
  "SecretSpec",
  {
    fields,
    refused: { Driver: "secrets are kept by the managers, not by a plugin" },
  },
);

export const configSpec: RecordCodec<FileContent, FileSpecJson> = record<FileContent, FileSpecJson>(
  "ConfigSpec",
  { fields },
);

import type { FileSpecJson } from "@waggle/client";
import type { FileContent } from "@waggle/swarm-state";
import type { Codec } from "../json/codec.ts";
import { field, record, alwaysWritten } from "../json/record.ts";
import { zeroAsAbsent, text, textMap, enumeration, wrapped } from "../json/values.ts";

const driverName = enumeration((name) => `unknown templating driver: ${name}`, ["golang"]);

const templating = wrapped("Templating", field("Name", driverName), {
  refused: { Options: "the templating driver golang has none" },
});

const fields = {
  name: field("Name", text),
  labels: alwaysWritten("Labels", textMap),
  data: field("Data", text),
  templating: field("Templating", zeroAsAbsent(templating)),
};

/** The spec of each kind. */
export const fileSpecs: Readonly<Record<"secret" | "config", Codec<FileContent, FileSpecJson>>> = {
  secret: record<FileContent, FileSpecJson>("SecretSpec", {
    fields,
    refused: { Driver: "secrets are kept by the managers, not by a plugin" },
  }),
  config: record<FileContent, FileSpecJson>("ConfigSpec", { fields }),
};

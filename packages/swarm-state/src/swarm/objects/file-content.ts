import { optional, record } from "../../helpers/schema/composites.ts";
import { oneOf, text } from "../../helpers/schema/scalars.ts";
import type { Schema } from "../../helpers/schema/schema.ts";
import { DATA_TEXT_MAX } from "../limits.ts";
import { requiredName } from "./fields.ts";
import { annotationFields, type Annotations, metaFields, type ObjectMeta } from "./meta.ts";

/** The content of a secret or config. */
export interface FileContent extends Annotations {
  /** Base64. */
  readonly data: string;
  /** `golang`: placeholders such as `{{.Service.Name}}` are replaced for each task. */
  readonly templating?: "golang" | undefined;
}

/**
 * Sensitive content. It is encrypted on the managers' disks, and sent only to nodes with a task
 * that uses it.
 */
export interface Secret extends ObjectMeta {
  readonly kind: "secret";
  readonly spec: FileContent;
}

/** Content that is not sensitive. */
export interface Config extends ObjectMeta {
  readonly kind: "config";
  readonly spec: FileContent;
}

/** Schema of {@link FileContent}. */
export const fileContentSchema: Schema<FileContent> = record<FileContent>({
  ...annotationFields,
  name: requiredName,
  data: text(DATA_TEXT_MAX),
  templating: optional(oneOf(["golang"])),
});

/** Schema of {@link Secret}. */
export const secretSchema: Schema<Secret> = record<Secret>({
  ...metaFields,
  kind: oneOf(["secret"]),
  spec: fileContentSchema,
});

/** Schema of {@link Config}. */
export const configSchema: Schema<Config> = record<Config>({
  ...metaFields,
  kind: oneOf(["config"]),
  spec: fileContentSchema,
});

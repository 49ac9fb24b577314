import type { RevisionRow } from "@waggle/node/internal/dashboard";

/** The commit and the message of a revision. Nothing if it has neither. */
export function Source({ source }: Pick<RevisionRow, "source">) {
  if (source === undefined) return null;
  const { commit, isClean, message } = source;
  return (
    <p class="source-line">
      {commit !== undefined && <code title={commit}>{commit.slice(0, 7)}</code>}{" "}
      <bdi>{message}</bdi>{" "}
      {commit !== undefined && isClean !== true && (
        <span class="badge warn">
          {isClean === false ? "uncommitted changes" : "perhaps uncommitted changes"}
        </span>
      )}
    </p>
  );
}

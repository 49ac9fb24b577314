const UNIT_MS: Readonly<Record<string, number>> = {
  ms: 1,
  s: 1e3,
  m: 60e3,
  h: 3_600e3,
  d: 86_400e3,
};

/** Reads a duration in a label, such as `1h30m`. `NaN` if the text is none. */
export function parseDurationMs(text: string): number {
  let ms = 0;
  const rest = text.replace(
    /(\d+(?:\.\d+)?)(ms|[smhd])/gy,
    (_part, amount: string, unit: string) => {
      ms += Number(amount) * (UNIT_MS[unit] ?? 0);
      return "";
    },
  );
  return rest === "" ? Math.round(ms) : NaN;
}

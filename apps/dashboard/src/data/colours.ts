/** The number of colours in `colours.css`. */
const COLOURS = 12;

const colours = new Map<string, string>();
let used = 0;

/** Assigns colours to services in the order in which the page first sees them. */
export function assignColour(serviceId: string): void {
  if (!colours.has(serviceId)) colours.set(serviceId, `colour-${used++ % COLOURS}`);
}

export function forgetColour(serviceId: string): void {
  colours.delete(serviceId);
}

/**
 * Returns the CSS class for a service's colour. Unlike an inline style, a class is computed only
 * once.
 */
export function colourOf(serviceId: string): string {
  return colours.get(serviceId) ?? "colour-none";
}

import { MOVES_ANIMATED_MAX } from "../limits.ts";
import type { TaskRow } from "@waggle/node/internal/dashboard";

const MOVE_MS = 900;

let moves: { readonly from: TaskRow; readonly to: TaskRow }[] = [];

/** Lets the tile of a new task fly in from the task that it replaces. */
export function animateMove(from: TaskRow, to: TaskRow): void {
  if (moves.length >= MOVES_ANIMATED_MAX) return;
  if (matchMedia("(prefers-reduced-motion: reduce)").matches) return;
  if (moves.push({ from, to }) === 1) requestAnimationFrame(start);
}

/** Reads all positions first, so that the browser computes the layout once. */
function start(): void {
  const flights = moves.flatMap(({ from, to }) => {
    const tile = document.getElementById(to.id);
    const origin = document.getElementById(from.id) ?? document.getElementById(from.nodeId);
    if (tile === null || origin === null) return [];
    const [before, after] = [origin.getBoundingClientRect(), tile.getBoundingClientRect()];
    return [{ tile, translate: `${before.x - after.x}px ${before.y - after.y}px` }];
  });
  moves = [];
  for (const { tile, translate } of flights) {
    const above = { zIndex: 1, opacity: 1, scale: 1 };
    tile.animate(
      [
        { ...above, translate },
        { ...above, translate: "0 0" },
      ],
      { duration: MOVE_MS, easing: "cubic-bezier(0.5, 0, 0.2, 1)" },
    );
  }
}

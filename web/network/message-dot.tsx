import type { Point } from "./map-layout.ts";
import { type ReactNode, useEffect, useRef } from "react";

/** A real message would cross the map within a frame or two. */
const TRAVEL_MS = 1_400;
/** How far along its route a dot stands while the run stands still. */
const RESTS_AT = 0.4;

/** A dot that travels along the points whenever `count` has grown, unless it is still on its way. */
export function MessageDot({
  points,
  count,
  isRecent,
  isResting,
  worldPx,
}: {
  points: readonly Point[];
  count: number;
  /** Whether the latest message has only just arrived, so that it travels even if it is the first to be shown. */
  isRecent: boolean;
  isResting: boolean;
  worldPx: number;
}): ReactNode {
  const ref = useRef<HTMLElement>(null);
  const shown = useRef(isRecent ? count - 1 : count);
  useEffect(() => {
    const isNew = count > shown.current;
    shown.current = count;
    if (isNew && !isResting && ref.current?.getAnimations().length === 0)
      ref.current.animate(keyframesOf(points, worldPx), TRAVEL_MS);
  }, [count]);
  const rest = points[Math.floor(points.length * RESTS_AT)];
  return <i ref={ref} className="message-dot" style={isResting ? frameAt(rest) : undefined} />;
}

/** Keeps an even speed. A step across the map's edge takes no time. */
function keyframesOf(points: readonly Point[], worldPx: number): Keyframe[] {
  const distances = [0];
  for (const [index, [x, y]] of points.slice(1).entries()) {
    const step = Math.hypot(x - points[index][0], y - points[index][1]);
    distances.push(distances[index] + (step > worldPx / 2 ? 0 : step));
  }
  const whole = distances[distances.length - 1] || 1;
  return points.map((point, index) => ({ ...frameAt(point), offset: distances[index] / whole }));
}

function frameAt([x, y]: Point): { transform: string; opacity: number } {
  return { transform: `translate(${x}px, ${y}px)`, opacity: 1 };
}

import { type Flight, useFlight } from "../session/flight.ts";
import { useLive } from "../session/paced.tsx";
import { type Cell, Surface } from "./surface.ts";
import { type ReactNode, useCallback, useLayoutEffect, useRef, useState } from "react";
import { flushSync } from "react-dom";

/**
 * For figures that change all the time, where rendering and laying out a table would take most of a frame.
 * Screen readers get the children instead.
 */
export function Canvas({
  heightPx,
  cellsOf,
  children,
}: {
  heightPx: number;
  cellsOf: (flight: Flight) => readonly Cell[];
  children: ReactNode;
}): ReactNode {
  const { theme } = useFlight();
  const ref = useRef<HTMLCanvasElement>(null);
  const [surface, setSurface] = useState<Surface>();
  useLayoutEffect(() => {
    const canvas = ref.current as HTMLCanvasElement;
    // A new surface is blank, and must be painted before the frame is shown.
    const renew = (): void => flushSync(() => setSurface(new Surface(canvas)));
    const observer = new ResizeObserver(renew);
    observer.observe(canvas);
    const listening = new AbortController();
    document.fonts.addEventListener("loadingdone", renew, listening);
    canvas.addEventListener("contextrestored", renew, listening);
    return () => {
      observer.disconnect();
      listening.abort();
    };
  }, [theme, devicePixelRatio]);
  useLive(
    useCallback(
      (flight) => {
        surface?.show(cellsOf(flight));
        ref.current?.setAttribute("data-event", String(flight.now.event));
      },
      [surface, cellsOf],
    ),
  );
  return (
    <canvas ref={ref} className="canvas" style={{ height: heightPx }}>
      {children}
    </canvas>
  );
}

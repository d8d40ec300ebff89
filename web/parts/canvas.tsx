import { cssToken } from "./series-chart.tsx";
import { useFlight } from "../session/flight.ts";
import type { SideName } from "../../src/runs/dashboard/state.ts";
import { type ReactNode, useLayoutEffect, useRef, useState } from "react";

export const FONTS = { text: '12px "Inter Variable", sans-serif', figures: '12px "Inter Figures", sans-serif' };
/** As in a table: the padding of a cell, and that at the panel's edge. */
export const PADDING_PX = 5;
export const MARGIN_PX = 12;

export interface Surface {
  readonly context: CanvasRenderingContext2D;
  readonly width: number;
  readonly colours: Readonly<Record<SideName | "text" | "muted" | "bar" | "line", string>>;
}

/**
 * For figures that all change at once, where laying out a table would take most of a frame.
 * Screen readers get the children instead.
 */
export function Canvas({
  heightPx,
  draw,
  children,
}: {
  heightPx: number;
  draw: (surface: Surface) => void;
  children: ReactNode;
}): ReactNode {
  const { theme } = useFlight();
  const ref = useRef<HTMLCanvasElement>(null);
  const [surface, setSurface] = useState<Surface>();
  useLayoutEffect(() => {
    const canvas = ref.current as HTMLCanvasElement;
    const renew = (): void => setSurface(surfaceOf(canvas));
    const observer = new ResizeObserver(renew);
    observer.observe(canvas);
    document.fonts.addEventListener("loadingdone", renew);
    return () => {
      observer.disconnect();
      document.fonts.removeEventListener("loadingdone", renew);
    };
  }, [theme]);
  useLayoutEffect(() => {
    if (surface === undefined) return;
    const { context, width } = surface;
    const { canvas } = context;
    const size = { width: Math.round(width * devicePixelRatio), height: Math.round(heightPx * devicePixelRatio) };
    if (canvas.width !== size.width || canvas.height !== size.height) Object.assign(canvas, size);
    context.setTransform(devicePixelRatio, 0, 0, devicePixelRatio, 0, 0);
    context.clearRect(0, 0, width, heightPx);
    draw(surface);
  });
  return (
    <canvas ref={ref} className="canvas" style={{ height: heightPx }}>
      {children}
    </canvas>
  );
}

function surfaceOf(canvas: HTMLCanvasElement): Surface {
  const [buy, sell, text, muted, bar, line] = ["gain", "loss", "text", "text-2", "market-soft", "line"].map(cssToken);
  const context = canvas.getContext("2d") as CanvasRenderingContext2D;
  return { context, width: canvas.clientWidth, colours: { buy, sell, text, muted, bar, line } };
}

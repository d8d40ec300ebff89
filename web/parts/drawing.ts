const LINE_COLOURS = ["delay-3", "warning", "delay-1", "delay-4", "text-2", "delay-2"];
const LINE_DASHES = [[], [7, 4], [2, 3], [9, 3, 2, 3]];

/** A design token's value, for canvases, which cannot read CSS variables. */
export function cssToken(name: string): string {
  return getComputedStyle(document.documentElement).getPropertyValue(`--${name}`);
}

/** Sizes a canvas for the screen's pixels. The context works in CSS pixels. */
export function sizedContext(
  canvas: HTMLCanvasElement,
  { width, height, alpha }: { width: number; height: number; alpha: boolean },
): CanvasRenderingContext2D {
  const size = { width: Math.round(width * devicePixelRatio), height: Math.round(height * devicePixelRatio) };
  if (canvas.width !== size.width || canvas.height !== size.height) Object.assign(canvas, size);
  const context = canvas.getContext("2d", { alpha }) as CanvasRenderingContext2D;
  context.setTransform(devicePixelRatio, 0, 0, devicePixelRatio, 0, 0);
  return context;
}

/** A triangle with its tip at a point. It points up for a positive size, which is half its width. */
export function traceTriangle(
  context: CanvasRenderingContext2D,
  { x, y }: { x: number; y: number },
  size: number,
): void {
  context.beginPath();
  context.moveTo(x, y);
  context.lineTo(x - size, y + 2 * size);
  context.lineTo(x + size, y + 2 * size);
  context.closePath();
}

/** The token of the colour for one of several lines. */
export function lineColour(index: number): string {
  return LINE_COLOURS[index % LINE_COLOURS.length];
}

/** Lengths of stroke and gap in pixels, which tell apart the lines of one colour. The last colour is near the first. */
export function lineDash(index: number): number[] {
  return LINE_DASHES[Math.floor((index + 1) / LINE_COLOURS.length) % LINE_DASHES.length];
}

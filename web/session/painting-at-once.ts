/**
 * The chart library paints a change in the next frame, and cannot be told to paint now. Within a frame that would cost
 * 17 ms and load the live panels' turn, so whatever `change` requests a frame for runs right after it.
 */
export function paintingAtOnce(change: () => void): void {
  const [request, cancel] = [requestAnimationFrame, cancelAnimationFrame];
  const painters: (FrameRequestCallback | undefined)[] = [];
  // The browser's own numbers are positive.
  window.requestAnimationFrame = (paint) => -painters.push(paint);
  window.cancelAnimationFrame = (id) => (id < 0 ? (painters[-id - 1] = undefined) : cancel(id));
  try {
    change();
  } finally {
    Object.assign(window, { requestAnimationFrame: request, cancelAnimationFrame: cancel });
  }
  for (const paint of painters) paint?.(performance.now());
}

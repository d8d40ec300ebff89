import type { DOMAttributes } from "react";

/** Where the pointer last went down. */
let lastDown: { readonly x: number; readonly target: EventTarget | null } | undefined;
addEventListener("pointerdown", ({ clientX, target }) => void (lastDown = { x: clientX, target }), { capture: true });

/** Puts a dialog's confirmations on the side where the pointer is not, so that a second tap in one place cannot hit them. */
export function avoidFinger(dialog: HTMLDialogElement): void {
  const { left, right } = dialog.getBoundingClientRect();
  const isLeft = lastDown !== undefined && lastDown.x >= left && lastDown.x < (left + right) / 2;
  dialog.dataset["confirm"] = isLeft ? "right" : "left";
}

/** For a dialog in which each button needs a touch of its own. */
export const OWN_TOUCH: DOMAttributes<HTMLDialogElement> = {
  // Pressing any other button may bring a confirmation up.
  onPointerDownCapture: ({ target, currentTarget }) => {
    if (buttonOf(target)?.matches(".primary") === false) avoidFinger(currentTarget);
  },
  // Lifting a finger clicks whatever has come under it meanwhile. A key's click has no `detail`.
  onClickCapture: (event) => {
    const button = buttonOf(event.target);
    if (button === null || event.detail === 0 || button === buttonOf(lastDown?.target ?? null)) return;
    event.preventDefault();
    event.stopPropagation();
  },
};

function buttonOf(target: EventTarget | null): HTMLButtonElement | null {
  return target instanceof Element ? target.closest("button") : null;
}

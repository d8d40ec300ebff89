import { useEffect, useEffectEvent } from "react";

/** Binds shortcuts such as "j" or "shift+k". A key is left alone where the focused control or a dialog needs it. */
export function useKeys(actions: Readonly<Record<string, (() => void) | undefined>>): void {
  const handle = useEffectEvent((event: KeyboardEvent) => {
    const key = (event.shiftKey && /^[a-z]$/i.test(event.key) ? "shift+" : "") + event.key.toLowerCase();
    const action = actions[key];
    if (action === undefined || event.ctrlKey || event.metaKey || event.altKey) return;
    const isIn = (selector: string): boolean => (event.target as Element).closest(selector) !== null;
    if (isIn("input:not([type=range])") || (key !== "shift+k" && isIn("dialog, select"))) return;
    if ((key === " " && isIn("button, summary")) || (key.startsWith("arrow") && isIn("input"))) return;
    event.preventDefault();
    action();
  });
  useEffect(() => {
    const listener = (event: KeyboardEvent): void => handle(event);
    addEventListener("keydown", listener);
    return () => removeEventListener("keydown", listener);
  }, []);
}

import { useSyncExternalStore } from "react";

const PHONE = matchMedia("(width < 600px)");

function follow(onChange: () => void): () => void {
  PHONE.addEventListener("change", onChange);
  return () => PHONE.removeEventListener("change", onChange);
}

/** Whether the window is too narrow for wide tables and for what is long past. */
export function useIsPhone(): boolean {
  return useSyncExternalStore(follow, () => PHONE.matches);
}

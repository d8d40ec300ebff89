import { useCallback, useEffect, useRef, useState } from "react";

/** The run, view, time and selection, which the URL's fragment keeps. Without `time` and `event` the page shows now. */
export type Address = Readonly<
  Partial<
    Record<
      | "run"
      | "view"
      | "time"
      | "event"
      | "market"
      | "chart"
      | "desk"
      | "decision"
      | "play"
      | "other"
      | "closed"
      | "member"
      | "trade"
      | "fill"
      | "ticked"
      | "list",
      string | undefined
    >
  >
>;

/** Browsers limit how often the URL may change, and scrubbing would exceed that. */
const WRITE_DELAY_MS = 150;

export function useAddress(): [Address, (change: Address) => void] {
  const [address, setAddress] = useState(() => read(location.href));
  const viewOfEntry = useRef(address.view);
  useEffect(() => {
    // A delayed write of the earlier address may have replaced the new URL by now.
    const reread = ({ newURL }: HashChangeEvent): void => {
      const next = read(newURL);
      viewOfEntry.current = next.view;
      setAddress(next);
    };
    addEventListener("hashchange", reread);
    return () => removeEventListener("hashchange", reread);
  }, []);
  useEffect(() => {
    const entries = Object.entries(address).filter((entry): entry is [string, string] => entry[1] !== undefined);
    const fragment = `#${new URLSearchParams(entries).toString()}`;
    // Each view has an entry in the browser's history, so that Back leads to the one before.
    if (address.view !== viewOfEntry.current) {
      viewOfEntry.current = address.view;
      history.pushState(null, "", fragment);
      return undefined;
    }
    const timer = setTimeout(() => history.replaceState(null, "", fragment), WRITE_DELAY_MS);
    return () => clearTimeout(timer);
  }, [address]);
  return [address, useCallback((change) => setAddress((old) => ({ ...old, ...change })), [])];
}

/** Moves the token out of the URL, so that a copied link cannot send commands. */
function read(url: string): Address {
  const { token, ...address } = Object.fromEntries(new URLSearchParams(new URL(url).hash.slice(1)));
  if (token) sessionStorage.setItem("token", token);
  // Without a view, these choices mean the overview, even where a run opens on its result.
  const isOfOverview = ["time", "event", "market", "chart", "closed"].some((key) => key in address);
  return isOfOverview ? { view: "deck", ...address } : address;
}

export const NOW: Address = { time: undefined, event: undefined, play: undefined };

export function atTime(timeNs: number): Address {
  return { ...NOW, time: String(Math.round(timeNs)) };
}

export function atEvent(event: number): Address {
  return { ...NOW, event: String(event) };
}

/** The trade to which a fill belongs. */
export function atFill({ timeNs, market, agent }: { timeNs: number; market: number; agent: string }): Address {
  return { view: "trades", trade: undefined, member: undefined, fill: `${timeNs} ${market} ${agent}` };
}

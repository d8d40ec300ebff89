import { currentView, Navigation, showsResult } from "./navigation.tsx";
import { RunBar } from "./run-bar.tsx";
import { DeskBanners } from "./desk-banners.tsx";
import { Tour } from "./tour.tsx";
import { flightOf } from "../session/flight.ts";
import { type Address, useAddress } from "../session/address.ts";
import { useConnection } from "../session/turns.ts";
import { usePast } from "../session/past.ts";
import { ErrorBoundary } from "../parts/panel.tsx";
import { Timeline } from "../time/timeline.tsx";
import { type ReactNode, useEffect, useMemo, useState } from "react";
import { paced, SelectionContext } from "../session/paced.tsx";
import { shellQuoted } from "../../src/core/shell-quote.ts";

const PacedBar = paced(RunBar, 250);
const PacedBanners = paced(DeskBanners, 500);
const PacedNavigation = paced(Navigation, 1_000);
const PacedTimeline = paced(Timeline, 500);

export function App(): ReactNode {
  const connection = useConnection(500);
  const { live, isOffline, receivedMs } = connection;
  const [asked, change] = useAddress();
  const id = live?.status.folder.split("/").slice(-2).join("/") || undefined;
  const isOtherRun = id !== undefined && asked.run !== undefined && asked.run !== id;
  const address: Address = useMemo(() => (isOtherRun ? { view: asked.view } : asked), [asked, isOtherRun]);
  const go = (next: Address): void => {
    // What was chosen in another run means nothing in this one.
    const forgotten = Object.keys(isOtherRun ? asked : {}).map((name) => [name, undefined] as const);
    change({ ...Object.fromEntries(forgotten), view: asked.view, ...next, run: id });
  };
  useEffect(() => {
    if (asked.run === undefined && id !== undefined) change({ run: id });
  }, [asked.run, id]);
  const [theme, toggleTheme] = useTheme();
  const { past, error, isSeeking } = usePast(address, isOffline ? undefined : live);
  // A new selection renders every panel at once.
  const selection = useMemo(
    () => ({ past, isSeeking, theme, toggleTheme, address, go }),
    [past, isSeeking, theme, address, id],
  );
  const flight = flightOf(connection, selection);
  if (flight === undefined)
    return (
      <main className="splash">
        <div className="empty" role="status">
          <h1 className="large">{isOffline ? "No connection" : "Loading the run"}</h1>
          <p>Waiting for tradeswarm at {location.host}.</p>
        </div>
      </main>
    );

  const { run, status } = flight;
  const view = currentView(flight);
  return (
    <SelectionContext value={selection}>
      <title>{`${status.can.includes("list") ? "All runs" : `${run.mode} ${run.name}`} · tradeswarm`}</title>
      <div className={isOffline ? "app offline" : "app"}>
        <PacedBar />
        <PacedNavigation />
        <main aria-busy={isSeeking || status.phase === "loading"}>
          {isOffline && (
            <p className="banner" role="alert">
              No connection since {new Date(receivedMs).toLocaleTimeString()}. These are the last known values. Retrying
              every second.
              {status.phase === "ended" &&
                id !== undefined &&
                ` The run has ended: reopen it with tradeswarm dashboard ${shellQuoted(status.folder)}`}
            </p>
          )}
          {[...new Set([...status.problems, ...(status.phase === "running" ? (past?.status.problems ?? []) : [])])].map(
            (problem) => (
              <p key={problem} className="banner" role="alert">
                {problem}
              </p>
            ),
          )}
          <PacedBanners />
          {isOtherRun && (
            <p className="banner" role="alert">
              This address is for the run {asked.run}, but the server now shows {id}. Open the other one with tradeswarm
              dashboard.
            </p>
          )}
          {status.phase === "loading" && !showsResult(flight) && (
            <p className="banner" role="status">
              Loading the run. The panels show how far it has been read.
            </p>
          )}
          {error && (
            <p className="banner" role="alert">
              Showing now, because that moment could not be loaded: {error}
            </p>
          )}
          {status.hasTour === true && view.name === "deck" && <Tour />}
          <ErrorBoundary key={view.name}>
            <view.Content />
          </ErrorBoundary>
        </main>
        <ErrorBoundary>{flight.live.now.markets.length > 0 && !showsResult(flight) && <PacedTimeline />}</ErrorBoundary>
      </div>
    </SelectionContext>
  );
}

function useTheme(): [string, () => void] {
  // Charts read the tokens in their effects, so the attribute has to change before they render.
  const apply = (name: string): string => (document.documentElement.dataset["theme"] = name);
  const [theme, setTheme] = useState(() =>
    apply(localStorage.getItem("theme") ?? (matchMedia("(prefers-color-scheme: light)").matches ? "light" : "dark")),
  );
  const toggle = (): void => {
    const other = theme === "dark" ? "light" : "dark";
    localStorage.setItem("theme", other);
    setTheme(apply(other));
  };
  return [theme, toggle];
}

import type { Address } from "./address.ts";
import type { Connection } from "./stream.ts";
import type { DashboardState, DeskView, PositionView } from "../../src/runs/dashboard/state.ts";
import { createContext, useContext } from "react";

/** What the user has chosen to see. */
export interface Selection {
  readonly past: DashboardState | undefined;
  readonly isSeeking: boolean;
  readonly theme: string;
  readonly toggleTheme: () => void;
  readonly address: Address;
  readonly go: (change: Address) => void;
}

/** The run at the moment shown, which may be in the past, and the user's selection. */
export interface Flight extends DashboardState, Connection, Selection {
  /** The present, for the run bar, the kill switch and the timeline. */
  readonly live: DashboardState;
  readonly desk: DeskView | undefined;
  readonly deskIndex: number;
  readonly market: number;
  /** The desk's, in that market. */
  readonly position: PositionView | undefined;
}

/** @returns undefined before the first snapshot */
export function flightOf(connection: Connection, selection: Selection): Flight | undefined {
  const { live } = connection;
  if (live === undefined) return undefined;
  const { run, status } = live;
  const { address, past: shown = live } = selection;
  const deskIndex = Math.max(
    0,
    shown.now.desks.findIndex(({ name }) => name === address.desk),
  );
  const desk = shown.now.desks.at(deskIndex);
  const market = Number(address.market) in run.markets ? Number(address.market) : firstMarket(live, desk);
  const position = desk?.positions.find((each) => each.market === market);
  return { ...shown, ...connection, ...selection, run, status, live, desk, deskIndex, market, position };
}

/** A strategy may only watch the run's first market. */
function firstMarket({ now }: DashboardState, desk: DeskView | undefined): number {
  return now.agents.find((agent) => agent.desk === desk?.name)?.charts?.markets.at(0) ?? 0;
}

export const FlightContext = createContext<Flight | undefined>(undefined);

export function useFlight(): Flight {
  const flight = useContext(FlightContext);
  if (flight === undefined) throw new Error("useFlight needs a FlightContext");
  return flight;
}

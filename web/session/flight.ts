import type { Address } from "./address.ts";
import type { DashboardState, DeskView } from "../../src/runs/dashboard/state.ts";
import { createContext, useContext } from "react";

/** The run at the moment shown, which may be in the past, and the user's selection. */
export interface Flight extends DashboardState {
  /** The present, for the run bar, the kill switch and the timeline. */
  readonly live: DashboardState;
  readonly past: DashboardState | undefined;
  readonly isSeeking: boolean;
  readonly isOffline: boolean;
  /** Wall time of the last update. */
  readonly receivedMs: number;
  readonly desk: DeskView | undefined;
  readonly deskIndex: number;
  readonly market: number;
  readonly theme: string;
  readonly toggleTheme: () => void;
  readonly address: Address;
  readonly go: (change: Address) => void;
}

export const FlightContext = createContext<Flight | undefined>(undefined);

export function useFlight(): Flight {
  const flight = useContext(FlightContext);
  if (flight === undefined) throw new Error("useFlight needs a FlightContext");
  return flight;
}

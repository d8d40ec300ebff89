import { type Flight, FlightContext, flightOf, type Selection, useFlight } from "./flight.ts";
import { type ComponentType, createContext, memo, useCallback, useContext, useLayoutEffect, useState } from "react";
import { followLive, useConnection } from "./turns.ts";

export const SelectionContext = createContext<Selection | undefined>(undefined);

/** Shows updates of a run only in its turn, also within a panel that has another. What the user does is shown at once. */
export function paced(Component: ComponentType, intervalMs: number): ComponentType {
  const content = <Component />;
  return memo(function Paced() {
    const flight = flightOf(useConnection(intervalMs), useContext(SelectionContext) as Selection);
    return <FlightContext value={flight}>{content}</FlightContext>;
  });
}

/** Calls `paint` with the newest flight thirty times a second, without rendering. A new `paint` is called at once. */
export function useLive(paint: (flight: Flight) => void): void {
  const selection = useContext(SelectionContext) as Selection;
  const [, fail] = useState();
  useLayoutEffect(
    () =>
      followLive((connection) => {
        try {
          paint(flightOf(connection, selection) as Flight);
        } catch (error) {
          // Hands the error to the panel's boundary, so that the other panels go on.
          fail(() => {
            throw error;
          });
        }
      }),
    [paint, selection],
  );
}

/** A value of the newest flight that rarely changes. When it does, the component renders without waiting for its turn. */
export function useLiveValue<T extends string | number | boolean>(valueOf: (flight: Flight) => T): T {
  const flight = useFlight();
  const [value, setValue] = useState(() => valueOf(flight));
  useLive(useCallback((newest) => setValue(valueOf(newest)), [valueOf]));
  return value;
}

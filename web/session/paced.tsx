import { FlightContext, flightOf, type Selection } from "./flight.ts";
import { type ComponentType, createContext, memo, useContext } from "react";
import { type Turn, useConnection } from "./turns.ts";

export const SelectionContext = createContext<Selection | undefined>(undefined);

/** Shows updates of a run only in its turn, also within a panel that has another. What the user does is shown at once. */
export function paced(Component: ComponentType, turn: Turn): ComponentType {
  const content = <Component />;
  return memo(function Paced() {
    const flight = flightOf(useConnection(turn), useContext(SelectionContext) as Selection);
    return <FlightContext value={flight}>{content}</FlightContext>;
  });
}

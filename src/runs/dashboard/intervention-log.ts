import type { World } from "../../world/world.ts";
import { changeText, interventionText, isIntervention } from "../interventions.ts";
import type { InterventionsView } from "./state.ts";

/** A served market gets a message from outside for each order. */
const LISTED_MAX = 100;

/** Follows what is done to a simulation from outside, live and in a replay alike. */
export class InterventionLog {
  /** It is replaced at each change, since a checkpoint keeps the one of its moment. */
  view: InterventionsView = { count: 0, latest: [], parameters: {} };

  constructor(world: World) {
    world.kernel.onInput = (input) => {
      if (isIntervention(input)) this.#add(input.timeNs, interventionText(world, input));
    };
    world.onChange = (change) => {
      const { path, value } = change;
      const text = typeof value === "string" ? value : JSON.stringify(value);
      this.view = { ...this.view, parameters: { ...this.view.parameters, [path]: text } };
      this.#add(world.kernel.nowNs, changeText(change));
    };
  }

  #add(timeNs: number, text: string): void {
    const { count, latest, parameters } = this.view;
    this.view = { count: count + 1, latest: [...latest.slice(1 - LISTED_MAX), { timeNs, text }], parameters };
  }
}

import { hash } from "node:crypto";
import type { Scenario } from "../../world/scenario/schema.ts";

/** A desk knows its orders at an exchange by up to six small letters, so two files must not get the same ones. */
export function deskNameOf(name: string): string {
  if (/^[a-z]{2,6}$/.test(name)) return name;
  const drawn = Array.from(hash("sha256", name, "buffer"), (byte) => String.fromCodePoint(97 + (byte % 26)));
  return (
    name
      .toLowerCase()
      .replaceAll(/[^a-z]/g, "")
      .slice(0, 3) + drawn.join("")
  ).slice(0, 6);
}

/** The name of the strategy's file or the swarm that a scenario was made from, if any. People know the desk by it. */
export function titleOf({ name, desks, agents }: Scenario): string | undefined {
  const isOfFile =
    desks.length === 1 &&
    desks[0].name === deskNameOf(name) &&
    (desks[0].swarm !== undefined || agents.some(({ strategy }) => strategy === name));
  return isOfFile ? name : undefined;
}

/** Calls the desk by its title in a message. Paths, options and the ids of orders keep its own name. */
export function withTitle(text: string, scenario: Scenario): string {
  return withDeskTitle(text, { name: scenario.desks[0].name, title: titleOf(scenario) });
}

export function withDeskTitle(
  text: string,
  { name, title }: { readonly name: string; readonly title: string | undefined },
): string {
  return title === undefined ? text : text.replaceAll(new RegExp(`(?<=^|\\s)${name}(?=$|[\\s:,;])`, "g"), () => title);
}

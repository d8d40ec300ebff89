import { CITIES } from "./cities.ts";

/** A known city as people write it, such as "New York" for `newYork`. Any other place keeps its name. */
export function placeText(name: string): string {
  if (!CITIES.has(name)) return name;
  if (name === "saoPaulo") return "São Paulo";
  return name.charAt(0).toUpperCase() + name.slice(1).replaceAll(/[A-Z]/g, " $&");
}

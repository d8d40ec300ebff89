import { UserError } from "../../core/errors.ts";

/** Reads the size of a stress. @throws {UserError} */
export function percentOf(kind: string, percentMax: number, size = "10%"): number {
  const percent = Number(/^(\d*\.?\d+)%$/.exec(size)?.[1]);
  if (percent > 0 && percent <= percentMax) return percent;
  throw new UserError(
    `--stress: expected a percentage above 0 and up to ${percentMax}, such as ${kind}=5%, found ${kind}=${size}`,
  );
}

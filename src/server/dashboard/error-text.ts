import { UserError } from "../../core/errors.ts";

export function errorText(error: unknown): string {
  if (error instanceof UserError) return error.describe();
  return error instanceof Error ? error.message : String(error);
}

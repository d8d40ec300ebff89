import { onTestFinished, vi } from "vitest";
import { Standstill } from "../../src/agents/ai/standstill.ts";

/** Until the test ends, traders ask their model even when no order would be allowed, so that the desk has to deny it. */
export function askEvenInStandstill(): void {
  const holds = vi.spyOn(Standstill.prototype, "holds").mockReturnValue(false);
  onTestFinished(() => holds.mockRestore());
}

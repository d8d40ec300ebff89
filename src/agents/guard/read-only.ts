/**
 * Makes the fields of plain data read-only, at every depth. Agents get the run's own markets, which the risk stage and the
 * venues read too. Unlike freezing, this lets an agent add fields of its own.
 */
export function makeReadOnly(data: unknown): void {
  if (typeof data !== "object" || data === null) return;
  for (const key of Object.getOwnPropertyNames(data)) {
    const field = Object.getOwnPropertyDescriptor(data, key);
    if (field?.writable !== true) continue;
    Object.defineProperty(data, key, { writable: false, configurable: false });
    makeReadOnly(field.value);
  }
}

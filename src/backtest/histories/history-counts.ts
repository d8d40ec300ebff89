// These stand alone because every command reads them at its start.

/** How many a stress test redraws. */
export const DEFAULT_HISTORIES = 40;
export const HISTORIES_MAX = 10_000;

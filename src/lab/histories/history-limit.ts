/** The most histories that one command makes. It stands alone because every command reads it at its start. */
export const HISTORIES_MAX = 10_000;

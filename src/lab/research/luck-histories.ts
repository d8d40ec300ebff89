/** How many copies of the hold-out the luck test runs. Being the best of fewer than 20 cannot give 95% confidence. */
export const LUCK_HISTORIES = { usual: 39, min: 19, max: 9_999 } as const;

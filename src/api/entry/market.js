export * from "#api/market";

export * from "#api/consensus";

export * from "#api/agents";

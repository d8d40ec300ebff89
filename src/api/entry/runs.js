export * from "#api/runs";

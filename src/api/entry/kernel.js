export * from "#api/kernel";

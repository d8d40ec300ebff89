export * from "#api/network";

export * from "#api/world";

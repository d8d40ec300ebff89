export * from "#api/store";

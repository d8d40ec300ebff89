export * from "#api/desk";

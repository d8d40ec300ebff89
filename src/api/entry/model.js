export * from "#api/model";

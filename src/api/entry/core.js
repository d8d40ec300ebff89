export * from "#api/core";

export * from "#api/events";

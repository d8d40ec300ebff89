export * from "#api/broker";

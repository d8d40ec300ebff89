export * from "#api/chain";

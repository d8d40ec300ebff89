/** The users' brokers that this process has imported. They have no method that ends their timers and sockets. */
export const LOADED_BROKERS: Set<string> = new Set();

/** A run's topic subscriptions. Agents are named by their actors' numbers. */
export interface Topics {
  /** From now on the actor gets what is published on the topic; a second call changes nothing. */
  listen(topic: number, actor: number): void;
  /** Sorted independently of the order of subscription. */
  listenersOf(topic: number): readonly number[];
  nameOf(actor: number): string;
}

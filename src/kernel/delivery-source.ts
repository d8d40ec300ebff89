import { Listeners } from "../core/listeners.ts";

/** Sees each message on delivery, before its receiver does. It must not change the run. */
export interface DeliveryListener {
  /** @param sender an actor, or -1 for an external input. @param message it begins at `pool.words[message << 4]` */
  delivered(sender: number, receiver: number, message: number): void;
}

/** @deprecated Use `DeliveryListener`. */
export type DeliveryWitness = DeliveryListener;

/** The kernel as a source of deliveries. */
export class DeliverySource {
  readonly listeners = new Listeners<DeliveryListener>();
  #witness: DeliveryListener | undefined;

  /** @deprecated Use `listeners.add`. */
  get witness(): DeliveryListener | undefined {
    return this.#witness;
  }

  set witness(listener: DeliveryListener | undefined) {
    this.#witness = this.listeners.replace(this.#witness, listener);
  }

  protected notifyDelivery(sender: number, receiver: number, message: number): void {
    const { all } = this.listeners;
    for (let place = 0; place < all.length; place++) all[place].delivered(sender, receiver, message);
  }
}

// For `--import`: gives the program's books an eighth of their room.
import { registerHooks } from "node:module";

/** The bundle has the number in the place of its name. */
const DEFAULT_ROOM = /ordersMax \?\? (?:ORDERS_MAX_DEFAULT|4194304)/g;

registerHooks({
  load(url, context, next) {
    const loaded = next(url, context);
    if (!url.startsWith("file:") || !(loaded.source instanceof Buffer)) return loaded;
    return { ...loaded, source: loaded.source.toString().replaceAll(DEFAULT_ROOM, `ordersMax ?? ${2 ** 19}`) };
  },
});

// For `--import`: gives the program's books an eighth of their room.
import { replaceCode } from "./replaced-code.js";

/** The bundle has the number in the place of its name. */
const DEFAULT_ROOM = /ordersMax \?\? (?:ORDERS_MAX_DEFAULT|4194304)/g;

replaceCode((code) => code.replaceAll(DEFAULT_ROOM, `ordersMax ?? ${2 ** 19}`));

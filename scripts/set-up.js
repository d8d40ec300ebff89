// The first step of `npm start`, `npm test` and `npm run check`. It is JavaScript, because it runs under Node 20.
import { setUpCheckout } from "../bin/set-up/checkout.js";
import { exitFor } from "../bin/set-up/programs.js";

await setUpCheckout().catch(exitFor);

// Prints the path of a Node that can run the program, after fetching one if need be. The Python package asks for it.
import { findNode } from "./set-up/node.js";
import { exitFor } from "./set-up/programs.js";

process.stdout.write(await findNode().catch(exitFor));

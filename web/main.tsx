import { App } from "./shell/app.tsx";
import { followStream } from "./session/stream.ts";
import { publish } from "./session/turns.ts";
import { createRoot } from "react-dom/client";

followStream(publish);
const root = document.getElementById("root");
if (root !== null) createRoot(root).render(<App />);

import { render } from "preact";
import { App } from "./app.tsx";
import { stayConnected } from "./data/connection.ts";
import "./styles/base.css";
import "./styles/colours.css";
import "./styles/parts.css";
import "./styles/tables.css";
import "./styles/stacks.css";
import "./styles/tasks.css";

void stayConnected();
render(<App />, document.body);

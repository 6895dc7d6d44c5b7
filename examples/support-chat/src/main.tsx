import { createRoot } from "react-dom/client";
import { App } from "./App";
import { openChat, type Site } from "./session";

const site: Site = await (await fetch("/api/site")).json();
const connection = site.customer ? openChat(site.gateway, site.customer) : undefined;
createRoot(document.getElementById("root")!).render(<App site={site} connection={connection} />);

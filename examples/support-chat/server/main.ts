import { backend } from "./backend";
import { serve } from "./http";
import { model } from "./model";
import { shop } from "./shop";

const { PORT = "7440", MODEL = "stand-in/rules", SIGNALBOX_URL, SIGNALBOX_KEY } = process.env;
if (!SIGNALBOX_URL || !SIGNALBOX_KEY) throw new Error("Set SIGNALBOX_URL and SIGNALBOX_KEY, or start the example with ./run.");

await serve(Number(PORT) + 2, { ...shop, ...model });
await serve(Number(PORT), backend(SIGNALBOX_URL, SIGNALBOX_KEY, MODEL));
console.log(`Customers: http://127.0.0.1:${PORT}`);

// The shop's backend. It knows who is signed in, and exchanges its key for that customer's token.
import { randomUUID } from "node:crypto";
import { readFile } from "node:fs/promises";
import type { IncomingMessage } from "node:http";
import { type Handler, readJson, sendJson } from "./http";
import { customers } from "./shop";

const logins = new Map<string, string>();

function customerOf(request: IncomingMessage): string | undefined {
  return logins.get(/\bshop-login=([\w-]+)/.exec(request.headers.cookie ?? "")?.[1] ?? "");
}

function file(path: string, type: string): Handler {
  return async (_, response) => {
    const content = await readFile(path);
    response.writeHead(200, { "Content-Type": `${type}; charset=utf-8` }).end(content);
  };
}

export function backend(gateway: string, key: string, model: string): Record<string, Handler> {
  return {
    "GET /": file("public/index.html", "text/html"),
    "GET /style.css": file("public/style.css", "text/css"),
    "GET /page.js": file("dist/page.js", "text/javascript"),
    "GET /api/site": (request, response) => sendJson(response, 200, { gateway, model, customers, customer: customerOf(request) }),

    // This login asks for no password. Replace it with your own.
    "POST /api/login": async (request, response) => {
      const { customer } = await readJson<{ customer: string }>(request);
      if (!customers.includes(customer)) return sendJson(response, 403, { error: "There is no such customer." });
      const login = randomUUID();
      logins.set(login, customer);
      response.setHeader("Set-Cookie", `shop-login=${login}; Path=/api; HttpOnly; SameSite=Strict`);
      sendJson(response, 200, { customer });
    },

    "GET /api/token": async (request, response) => {
      const customer = customerOf(request);
      if (!customer) return sendJson(response, 401, { error: "Sign in first." });
      const issued = await fetch(`${gateway}/v1/agents/support/tokens`, {
        method: "POST",
        headers: { Authorization: `Bearer ${key}`, "Content-Type": "application/json" },
        body: JSON.stringify({ onBehalfOf: customer, data: { customer } }),
        signal: AbortSignal.timeout(15_000),
      });
      if (!issued.ok) throw new Error(`The gateway issued no token: ${await issued.text()}`);
      sendJson(response, 200, { ...(await issued.json()), customer });
    },
  };
}

import { createServer, type IncomingMessage, type ServerResponse } from "node:http";
import { json } from "node:stream/consumers";

export type Handler = (request: IncomingMessage, response: ServerResponse) => void | Promise<void>;

/** Serves routes such as "GET /api/token" on loopback. */
export function serve(port: number, routes: Record<string, Handler>): Promise<void> {
  const server = createServer(async (request, response) => {
    const handler = routes[`${request.method} ${request.url?.split("?")[0]}`];
    try {
      await (handler ? handler(request, response) : sendJson(response, 404, { error: "There is no such route." }));
    } catch (error) {
      console.error(error);
      if (response.headersSent) response.destroy();
      else sendJson(response, 500, { error: "The request failed." });
    }
  });
  return new Promise((resolve, reject) => server.once("error", reject).listen(port, "127.0.0.1", resolve));
}

export function readJson<T>(request: IncomingMessage): Promise<T> {
  return json(request) as Promise<T>;
}

export function sendJson(response: ServerResponse, status: number, body: unknown): void {
  response.writeHead(status, { "Content-Type": "application/json", "Cache-Control": "no-store" }).end(JSON.stringify(body));
}

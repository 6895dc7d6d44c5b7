// A stand-in for the shop's order system. It keeps its refunds in memory.
import { type Handler, readJson, sendJson } from "./http";

export interface Order {
  order: string;
  item: string;
  dollars: number;
  delivered: string;
  refunded: boolean;
}

function delivered(order: string, item: string, dollars: number, daysAgo: number): Order {
  return { order, item, dollars, delivered: new Date(Date.now() - daysAgo * 86_400_000).toISOString().slice(0, 10), refunded: false };
}

const orders = new Map([
  ["customer-1", [delivered("1001", "kettle", 59, 6), delivered("1002", "toaster", 45, 48), delivered("1003", "teapot", 32, 2)]],
  ["customer-2", [delivered("2001", "coffee grinder", 89, 12), delivered("2002", "milk jug", 18, 3)]],
]);
const refunds = new Map<string, Order>();

export const customers = [...orders.keys()];

const findOrder = (order: string) => [...orders.values()].flat().find((it) => it.order === order);

export const shop: Record<string, Handler> = {
  "POST /orders": async (request, response) => {
    const { customer } = await readJson<{ customer: string }>(request);
    sendJson(response, 200, { orders: orders.get(customer) ?? [] });
  },

  // Like many order systems, these two routes take any order's number. The gateway's policy checks its owner.
  "POST /order": async (request, response) => {
    const { order } = await readJson<{ order: string }>(request);
    const customer = customers.find((it) => orders.get(it)?.some((own) => own.order === order));
    sendJson(response, 200, { ...findOrder(order), customer: customer ?? null });
  },

  "POST /refunds": async (request, response) => {
    const { order } = await readJson<{ order: string }>(request);
    // After a crash, the gateway sends a call again with the same key.
    const key = String(request.headers["idempotency-key"]);
    const found = findOrder(order);
    if (!found || (found.refunded && !refunds.has(key))) return sendJson(response, 409, { error: "The order is unknown or already refunded." });
    found.refunded = true;
    refunds.set(key, found);
    sendJson(response, 200, { order, refundedDollars: found.dollars });
  },

  "GET /refunds": (_, response) => sendJson(response, 200, [...refunds.values()]),
};

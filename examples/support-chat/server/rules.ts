// The rules of the stand-in model. It is not a language model, and knows only what its prompt holds:
// the customer, today's date, the recalled policies and memories, and the results of its tool calls.
import type { Order } from "./shop";

export interface Message {
  role: string;
  content?: string | null;
  tool_calls?: { function: { name: string } }[];
}

interface Reply {
  text: string;
  call?: { tool: string; input: object };
}

interface Hit {
  scope: string;
  text: string;
}

const HELP = "I am a stand-in that follows a few rules. Ask me about returns, shipping, the warranty or your orders, or for a refund.";

/** The `tell` of the policy, which a real model would put into its own words. */
const TOLD = /Your account has no such order\./;

/** Returns the JSON objects in a message. The gateway writes each on one line. */
function valuesIn<T>(content: string): Partial<T>[] {
  return (content.match(/\{.*\}/g) ?? []).flatMap((text) => {
    try {
      return [JSON.parse(text)];
    } catch {
      return [];
    }
  });
}

export function reply(messages: Message[]): Reply {
  const prompt = messages.map((it) => it.content ?? "").join("\n");
  const customer = /the customer "([^"]+)"/.exec(prompt)?.[1];
  const asked = messages.findLast((it) => it.role === "user")?.content ?? "";
  const question = asked.replace(/^\[Today is .*\]\n\n/, "").split("\n\n")[0] ?? "";
  const hits = valuesIn<{ items: Hit[] }>(prompt).flatMap((it) => it.items ?? []);
  const last = messages.at(-1);

  if (last?.role === "tool") {
    const result = last.content ?? "";
    switch (messages.findLast((it) => it.tool_calls)?.tool_calls?.[0]?.function.name) {
      case "orders":
        return afterLookup(question, valuesIn<{ orders: Order[] }>(result).flatMap((it) => it.orders ?? []), prompt);
      case "order":
        return { text: TOLD.exec(result)?.[0] ?? valuesIn<Order>(result).map((it) => `Order ${it.order}: ${it.item}, $${it.dollars}`).join("\n") };
      case "refund":
        return afterRefund(result);
      default:
        return { text: /"withdrawn"/.test(result) ? "I have withdrawn the request, so nothing will be refunded." : "It is too late to withdraw that request." };
    }
  }
  if (/\b(stop|cancel|withdraw|keep it|changed my mind)\b/i.test(question)) {
    const waitId = [...prompt.matchAll(/waitId\W+([\w.-]+)/g)].at(-1)?.[1];
    return waitId ? { text: "", call: { tool: "turn_withdraw", input: { waitId } } } : { text: "No request of yours is waiting." };
  }
  // Like a careless model, it passes on any order number that the customer names.
  const [, verb, order] = /\b(show|refund) order (\d+)/i.exec(question) ?? [];
  if (order) {
    return { text: "", call: { tool: verb?.toLowerCase() === "show" ? "order" : "refund", input: { order } } };
  }
  if (/\b(refund|my orders)\b/i.test(question)) {
    return { text: "Let me look at your orders.", call: { tool: "orders", input: { customer } } };
  }
  if (/^remember\b/i.test(question)) {
    return { text: "I will keep that in mind, also in later chats." };
  }
  if (/\b(remember|know about me)\b/i.test(question)) {
    const facts = new Set(hits.flatMap((it) => /\bremember that ([^.?!\n]+)/i.exec(it.text)?.[1] ?? []));
    return { text: facts.size ? `You told me: "${[...facts].join('" and "')}".` : "You have not asked me to remember anything." };
  }
  return { text: findPolicy(question, hits) ?? HELP };
}

/** Returns the recalled paragraph that shares the most words with the question. */
function findPolicy(question: string, hits: Hit[]): string | undefined {
  const stems = (question.toLowerCase().match(/[a-z]{5,}/g) ?? []).map((it) => it.slice(0, 5));
  return hits
    .filter((it) => it.scope.startsWith("knowledge:"))
    .flatMap((it) => it.text.split("\n").filter((line) => line.endsWith(".")))
    .map((text) => ({ text, shared: stems.filter((it) => text.toLowerCase().includes(it)).length }))
    .filter((it) => it.shared > 0)
    .sort((one, other) => other.shared - one.shared)[0]?.text;
}

function afterLookup(question: string, orders: Order[], prompt: string): Reply {
  const order = orders.find((it) => question.includes(it.order) || question.toLowerCase().includes(it.item));
  if (!order || !/refund/i.test(question)) {
    const lines = orders.map((it) => `Order ${it.order}: ${it.item}, $${it.dollars}, ${it.refunded ? "refunded" : `delivered on ${it.delivered}`}`);
    return { text: lines.length ? `These are your orders:\n${lines.join("\n")}` : "I could not find your orders." };
  }
  const today = [...prompt.matchAll(/Today is \w+, ([\d-]{10})/g)].at(-1)?.[1];
  const limit = /within (\d+) days/.exec(prompt)?.[1];
  if (!today || !limit) return { text: "I could not check the return period, so I cannot request a refund." };
  if (order.refunded) return { text: `Your ${order.item} has already been refunded.` };
  const days = (Date.parse(today) - Date.parse(order.delivered)) / 86_400_000;
  const age = `Your ${order.item} was delivered ${days} days ago`;
  return days > Number(limit)
    ? { text: `${age}, and we accept returns only within ${limit} days. I am sorry.` }
    : { text: `${age}, so you can return it for $${order.dollars}.`, call: { tool: "refund", input: { order: order.order } } };
}

function afterRefund(result: string): Reply {
  const dollars = /"refundedDollars": ?([\d.]+)/.exec(result)?.[1];
  return { text: dollars ? `Your refund of $${dollars} is on its way to your card.` : TOLD.exec(result)?.[0] ?? "The refund was not made. Can I help with anything else?" };
}

import { Chat } from "@ai-sdk/react";
import { DefaultChatTransport } from "ai";

export function connect(url: string, id: string, headers: () => Promise<Record<string, string>>, options = {}) {
  const send = async (path: string, method = "GET") => fetch(url + path, { method, headers: await headers() });
  const chat = new Chat({ id, transport: new DefaultChatTransport({ api: `${url}/chat`, headers }), ...options });
  const idle = () => chat.status === "ready" || chat.status === "error";
  void (async function follow(after: string, shown = chat.messages) {
    // The gateway holds this request until the conversation has changed.
    const history = idle() && (await send(`/chat/${id}?after=${after}`).then((it) => it.json()).catch(() => null));
    if (!history?.messages || !idle() || chat.messages !== shown) return void setTimeout(follow, 1000, after);
    chat.messages = history.messages;
    const resume = history.resume || history.pending.some((call: string) => !JSON.stringify(shown).includes(call));
    void Promise.resolve(resume ? chat.resumeStream() : chat.clearError()).then(() => follow(history.cursor));
  })("");
  return { chat, post: (path: string) => send(`/sessions/${id}${path}`, "POST") };
}

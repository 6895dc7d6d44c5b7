import { HttpAgent } from "@ag-ui/client";

export function connect(url: string, id: string, headers: () => Promise<Record<string, string>>) {
  const send = async (path: string, init?: RequestInit) =>
    fetch(url + path, { ...init, headers: { ...init?.headers, ...(await headers()) } });
  const agent = new HttpAgent({ url: "/ag-ui", threadId: id, fetch: send });
  void (async function follow(after: string, shown = agent.messages) {
    // The gateway holds this request until the conversation has changed.
    const next = !agent.isRunning && (await send(`/ag-ui/${id}?after=${after}`).then((it) => it.json()).catch(() => {}));
    if (!next?.messages || agent.isRunning || agent.messages !== shown) return void setTimeout(follow, 1000, after);
    agent.pendingInterrupts = next.interrupts;
    agent.setMessages(next.messages);
    const resume = next.resume || next.pending.some((call: string) => !JSON.stringify(shown).includes(call));
    void Promise.resolve(resume && agent.runAgent().catch(console.warn)).then(() => follow(next.cursor));
  })("");
  return { agent, post: (path: string) => send(`/sessions/${id}${path}`, { method: "POST" }) };
}

import { useChat } from "@ai-sdk/react";
import { getToolName, isToolUIPart, type UIMessage } from "ai";
import { useRef, useState } from "react";
import { RefundCard, type Wait } from "./RefundCard";
import type { Connection } from "./session";

const SUGGESTIONS = ["Show my orders.", "Please refund the kettle.", "What does shipping cost?", "Remember that I prefer email.", "What do you know about me?"];

export function Conversation({ chat, post, confirm }: Connection) {
  const { messages, status, error, sendMessage } = useChat({ chat });
  const [draft, setDraft] = useState("");
  const [notice, setNotice] = useState("");
  const input = useRef<HTMLInputElement>(null);
  const isAnswering = status === "submitted" || status === "streaming";

  function send(text: string) {
    if (isAnswering || !text.trim()) return;
    setDraft("");
    setNotice("");
    input.current?.focus();
    void sendMessage({ text }).then(() => {
      if (!chat.error || chat.lastMessage?.role !== "user") return;
      chat.messages = chat.messages.slice(0, -1);
      chat.clearError();
      setDraft((typed) => typed || text);
      setNotice("Support has not accepted your message. Unless it appears above, change it or send it again.");
    });
  }

  async function report(request: Promise<Response>, failure: string) {
    input.current?.focus();
    const response = await request.catch(() => undefined);
    setNotice(response?.ok ? "" : failure);
  }

  function show(message: UIMessage) {
    const waits = message.parts.flatMap((it) => (it.type === "data-wait" ? [it.data as Wait] : []));
    return message.parts.map((part, index) => {
      if (part.type === "text") return <p key={index}>{part.text}</p>;
      if (part.type === "data-error") return <p key={index} className="error">{(part.data as { message: string }).message}</p>;
      if (!isToolUIPart(part) || getToolName(part) !== "refund") return null;
      return (
        <RefundCard
          key={index}
          part={part}
          wait={waits.find((it) => it.open && it.toolCallId === part.toolCallId)}
          onConfirm={(id, confirmed) => void report(confirm(id, confirmed), "Your answer did not arrive. Try again.")}
          onWithdraw={(id) => void report(post(`/waits/${id}/withdraw`), "The request could not be withdrawn. It may already be decided.")}
        />
      );
    });
  }

  return (
    <main>
      <div className="log" role="log" aria-label="Conversation" aria-busy={isAnswering} tabIndex={0}>
        <div>
          <p className="message">Hello! How can I help with your order?</p>
          {messages.map((it) => (
            <div key={it.id} className={`message ${it.role}`}>
              <span className="hidden">{it.role === "user" ? "You:" : "Support:"}</span>
              {show(it)}
            </div>
          ))}
          {status === "submitted" && <p className="note">Support is writing…</p>}
        </div>
      </div>
      <form
        className="composer"
        onSubmit={(event) => {
          event.preventDefault();
          send(draft);
        }}
      >
        {(notice || error) && <p className="error" role="alert">{notice || "The answer was cut off. The chat catches up when the connection is back."}</p>}
        <div className="row suggestions">
          {SUGGESTIONS.map((it) => (
            <button key={it} type="button" disabled={isAnswering} onClick={() => send(it)}>{it}</button>
          ))}
        </div>
        <div className="row">
          <input ref={input} aria-label="Message" placeholder="Write a message" autoComplete="off" value={draft} onChange={(event) => setDraft(event.target.value)} />
          {isAnswering ? (
            <button key="stop" type="button" onClick={() => void report(post("/interrupt"), "The answer could not be stopped.")}>Stop</button>
          ) : (
            <button key="send" className="primary">Send</button>
          )}
        </div>
      </form>
    </main>
  );
}

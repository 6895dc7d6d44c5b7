// A stand-in for a model, which streams the replies of rules.ts in OpenAI's Chat Completions format.
import { randomUUID } from "node:crypto";
import { setTimeout as pause } from "node:timers/promises";
import { type Handler, readJson, sendJson } from "./http";
import { type Message, reply } from "./rules";

const MILLISECONDS_PER_WORD = 45;

export const model: Record<string, Handler> = {
  "POST /v1/chat/completions": async (request, response) => {
    const { messages, stream } = await readJson<{ messages: Message[]; stream?: boolean }>(request);
    if (!stream) return sendJson(response, 400, { error: { message: "The stand-in answers only with a stream." } });
    const { text, call } = reply(messages);
    const head = { id: randomUUID(), object: "chat.completion.chunk", created: Math.floor(Date.now() / 1000), model: "rules" };
    const write = (chunk: object) => response.write(`data: ${JSON.stringify({ ...head, ...chunk })}\n\n`);
    const send = (delta: object, finish: string | null = null) => write({ choices: [{ index: 0, delta, finish_reason: finish }] });

    response.writeHead(200, { "Content-Type": "text/event-stream" });
    send({ role: "assistant" });
    const words = text.match(/\S+\s*/g) ?? [];
    for (const content of words) {
      if (response.destroyed) return;
      send({ content });
      await pause(MILLISECONDS_PER_WORD);
    }
    if (call) {
      const requested = { name: call.tool, arguments: JSON.stringify(call.input) };
      send({ tool_calls: [{ index: 0, id: `call_${head.id}`, type: "function", function: requested }] });
    }
    send({}, call ? "tool_calls" : "stop");
    const read = Math.ceil(JSON.stringify(messages).length / 4);
    write({ choices: [], usage: { prompt_tokens: read, completion_tokens: words.length, total_tokens: read + words.length } });
    response.end("data: [DONE]\n\n");
  },
};

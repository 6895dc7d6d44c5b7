import { parseEvents } from '../api/sse'

export interface ChatMessage { role: 'system' | 'user' | 'assistant'; content: string }

interface Chunk { choices?: { delta?: { content?: string | null; refusal?: string | null }; finish_reason?: string | null }[]; error?: { message?: string } }

/** Passes on each piece of a streamed chat completion, and returns why the model stopped. It throws if the call fails or the stream ends early. */
export async function streamReply(response: Response, onText: (text: string) => void): Promise<string> {
  if (!response.ok || !response.body) {
    const problem = await response.json().catch(() => ({})) as Chunk & { detail?: string }
    throw new Error(problem.error?.message ?? problem.detail ?? `The gateway answered with the status ${response.status}.`)
  }
  const reader = response.body.pipeThrough(new TextDecoderStream()).getReader()
  let buffer = ''
  let reason: string | undefined
  for (let piece = await reader.read(); !piece.done; piece = await reader.read()) {
    const { events, rest } = parseEvents(buffer + piece.value)
    buffer = rest
    for (const { data } of events.filter((event) => event.data !== '[DONE]')) {
      const { choices: [choice] = [], error } = JSON.parse(data) as Chunk
      if (error) throw new Error(error.message ?? 'The model failed during its reply.')
      onText(choice?.delta?.content ?? choice?.delta?.refusal ?? '')
      reason = choice?.finish_reason ?? reason
    }
  }
  if (!reason) throw new Error('The connection ended before the reply was complete. Send the message again.')
  return reason
}

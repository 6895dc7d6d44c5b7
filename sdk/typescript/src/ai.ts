import { jsonSchema, tool, type ToolSet } from 'ai'
import type { Job } from './jobs.js'

/**
 * A job's tools for Vercel's AI SDK. With `interrupt` an approval is a `tool-approval-request`.
 * Approving that only goes on: Signalbox has the decision.
 */
export async function tools(job: Job, { interrupt = false }: { interrupt?: boolean } = {}): Promise<ToolSet> {
  const done = new Map<string, string>()
  return Object.fromEntries((await job.tools()).map(({ name, description, inputSchema }) => [name, tool({
    description,
    inputSchema: jsonSchema({ properties: {}, ...inputSchema }),
    // only the call itself shows whether policies want a person
    needsApproval: async (input, { toolCallId, messages }) => {
      // asked once more when the answer comes, and a no would then count as a refusal
      if (!interrupt || messages.some(({ content }) => Array.isArray(content) && content.some((it) => it.type === 'tool-approval-request' && it.toolCallId === toolCallId))) return interrupt
      const { text, approval } = await job.call(name, input, { interrupt })
      if (!approval) done.set(toolCallId, text)
      return Boolean(approval)
    },
    execute: async (input, { toolCallId }) => {
      const text = done.get(toolCallId) ?? (await job.call(name, input)).text
      done.delete(toolCallId)
      return text
    },
  })]))
}

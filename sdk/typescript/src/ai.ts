import { jsonSchema, tool, type ToolSet } from 'ai'
import type { Job } from './jobs.js'

/**
 * Returns the job's tools for the Vercel AI SDK. With `interrupt`, a pending approval appears as a `tool-approval-request`.
 * Approving that request only resumes the run. The approval itself is decided in Signalbox.
 */
export async function tools(job: Job, { interrupt = false }: { interrupt?: boolean } = {}): Promise<ToolSet> {
  const done = new Map<string, string>()
  return Object.fromEntries((await job.tools()).map(({ name, description, inputSchema }) => [name, tool({
    description,
    inputSchema: jsonSchema({ properties: {}, ...inputSchema }),
    // Only making the call reveals whether a policy requires approval.
    needsApproval: async (input, { toolCallId, messages }) => {
      // The AI SDK calls this again when the approval response arrives, and would treat `false` as a denial.
      if (!interrupt || messages.some(({ content }) => Array.isArray(content) && content.some((it) => it.type === 'tool-approval-request' && it.toolCallId === toolCallId))) return interrupt
      const { forModel, approval } = await job.call(name, input, { interrupt })
      if (!approval) done.set(toolCallId, forModel)
      return Boolean(approval)
    },
    execute: async (input, { toolCallId }) => {
      const text = done.get(toolCallId) ?? (await job.call(name, input)).forModel
      done.delete(toolCallId)
      return text
    },
  })]))
}

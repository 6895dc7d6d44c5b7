// An agent of the AI SDK with one protected function, for actions/test_kill_matrix.py.
import { createOpenAI } from '@ai-sdk/openai'
import { generateText, stepCountIs, tool } from 'ai'
import { action, job, sharedModel } from 'signalbox'
import { z } from 'zod'

const { BANK_URL = '', JOB = '', LEASE, TASK = '' } = process.env

async function post(order: string, amount: number): Promise<string> {
  return (await fetch(BANK_URL, { method: 'POST', body: JSON.stringify({ order, amount }) })).text()
}

const model = createOpenAI(sharedModel).chat('gpt-4o')
const inputSchema = z.object({ order: z.string(), amount: z.number() })
const pay = tool({
  inputSchema,
  execute: action('pay', ({ order, amount }) => post(order, amount), { approvers: ['role:admin'], parameters: z.toJSONSchema(inputSchema), lease: Number(LEASE) }),
})

const { text } = await job(JOB, () => generateText({ model, tools: { pay }, stopWhen: stepCountIs(9), prompt: TASK }))
console.log(text)

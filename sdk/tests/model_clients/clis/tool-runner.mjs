// Does the task with an SDK's own loop and default settings. The arguments are the SDK, the model and the task.
import { execSync } from 'node:child_process'
import Anthropic from '@anthropic-ai/sdk'
import { betaTool } from '@anthropic-ai/sdk/helpers/beta/json-schema'
import OpenAI from 'openai'

const [sdk, model, task] = process.argv.slice(2)
const messages = [{ role: 'user', content: task }]
const schema = { type: 'object', properties: { command: { type: 'string' } }, required: ['command'] }
const description = 'Runs a command.'
const run = ({ command }) => execSync(command).toString() || 'done'

if (sdk === 'anthropic') {
  const tools = [betaTool({ name: 'bash', description, inputSchema: schema, run })]
  const last = await new Anthropic().beta.messages.toolRunner({ model, max_tokens: 1024, messages, tools })
  console.log(last.content.at(-1).text)
} else {
  const tools = [{ type: 'function', function: { name: 'bash', description, parameters: schema, parse: JSON.parse, function: run } }]
  console.log(await new OpenAI().chat.completions.runTools({ model, messages, tools }).finalContent())
}

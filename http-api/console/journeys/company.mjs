// Sample data: a company with 40 teams, their people and keys, and a month of model calls.
import { execFileSync } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { startOpenAiStandIn } from './standIns.mjs'

const TEAMS = `search payments support checkout platform mobile web data billing security identity catalogue pricing logistics growth analytics
  design docs finance fraud infrastructure legal marketing messaging notifications onboarding partners people quality recommendations reliability research
  returns reviews sales shipping storage tax translation warehouse`.split(/\s+/)
const MODELS = { anthropic: ['claude-sonnet-4-5', 'claude-haiku-4-5', 'claude-opus-4-5'], openai: ['gpt-5', 'gpt-5-mini'] }
const CALLED = Object.entries(MODELS).flatMap(([provider, models]) => models.map((model) => `${provider}/${model}`))
const PROMPTS = [
  'Why does the index rebuild run out of memory on the largest shard?', 'Write a migration that adds a currency column to the table of invoices.',
  'Summarise the customer’s complaint in two sentences.', 'Review this change for race conditions.', 'Translate the release notes into German.',
  'Which of these three queries can use the existing index?', 'Draft a reply to the customer whose parcel is late.',
]
export const QUESTION = 'How should a client retry a request that was refused with the status 429?'
const ANSWER = `Wait before each retry, and wait longer each time:

1. If the response has a \`Retry-After\` header, wait for that long.
2. Otherwise start at one second and **double the delay** after each attempt.
3. Add a random part to the delay, so that clients do not all return at once.
4. Give up after about five attempts, and report the error.`

async function connectProviders(env) {
  let count = 0
  const reply = (messages) => (JSON.stringify(messages).includes(QUESTION)
    ? { content: ANSWER, input: 24, output: 96 }
    : { content: 'Here is the result.', input: 20_000 + (++count * 7_919) % 90_000, output: 600 + (count * 613) % 3_000 })
  const baseUrl = await startOpenAiStandIn('stand-in-key', [], reply)
  await env.request('PUT', '/v1/secrets/stand-in', { value: 'stand-in-key' })
  for (const name of Object.keys(MODELS)) {
    const { shadowed } = await env.request('PUT', `/v1/providers/${name}`, { kind: 'openai', baseUrl, apis: ['chat'], apiKeySecret: 'stand-in' })
    if (shadowed) throw new Error(`The environment configures the real provider ${name}. Remove its settings, so that no hosted service is called.`)
  }
}

/** Creates the company, and returns a key for each principal. The first teams have the most people and calls. */
export async function createCompany(env) {
  await connectProviders(env)
  const keys = new Map()
  let calls = 0
  let developers = 0
  for (const [index, team] of TEAMS.entries()) {
    const size = Math.max(1, 6 - index)
    const members = Array.from({ length: size }, () => `user:dev${++developers}@example.com`)
    const lead = `user:lead${index + 1}@example.com`
    const budget = `${[800, 600, 500, 400][index] ?? 200}/month`
    const allowances = index === 0 ? { [members[1]]: '250/month' } : {}
    await env.request('PUT', `/v1/teams/${team}`, { members, leads: [lead], groups: [`${team}-engineers`], models: CALLED, tools: ['echo'], budget, memberBudget: '100/month', allowances })
    for (const principal of [...members, `service:${team}/assistant`, ...(index === 0 ? [lead] : [])]) {
      const isPerson = principal.startsWith('user:')
      const { secret } = await env.request('POST', '/v1/keys', { principal, roles: ['external'], ...(isPerson && { name: 'laptop', team }) })
      keys.set(principal, secret)
    }
  }
  // Services call last, because a list shows an administrator their prompts, but not those of people.
  for (const [principal, key] of [...keys].reverse().sort(([a], [b]) => a.startsWith('service:') - b.startsWith('service:'))) {
    const request = { model: CALLED[++calls % CALLED.length], max_tokens: 4_000, messages: [{ role: 'user', content: PROMPTS[calls % PROMPTS.length] }] }
    await env.request('POST', '/v1/chat/completions', { ...request, ...(principal.startsWith('service:') && { onBehalfOf: `customer-${1_000 + calls}` }) }, key)
  }
  return keys
}

/** Copies today's usage totals to the 29 days before, with quiet weekends, because the API cannot make calls in the past. Budgets do not count the copies. */
export function addEarlierDays(env) {
  const data = join(env.folder, 'data/pg')
  const port = readFileSync(join(data, 'data/postmaster.pid'), 'utf8').split('\n')[3]
  const sql = `
    insert into model_usage
    select (jsonb_populate_record(u, jsonb_build_object('day', u.day - ago, 'calls', u.calls * factor, 'cost_micros', u.cost_micros * factor,
      'input_tokens', u.input_tokens * factor, 'output_tokens', u.output_tokens * factor))).*
    from model_usage u, generate_series(1, 29) ago,
      lateral (select abs(hashtext(u.caller || ago)) % case when extract(isodow from u.day - ago) > 5 then 2 else 5 end as factor) f
    where factor > 0`
  execFileSync('psql', ['-q', '-h', '127.0.0.1', '-p', port, '-U', 'signalbox', '-d', 'signalbox', '-c', sql], { env: { ...process.env, PGPASSWORD: readFileSync(join(data, 'password'), 'utf8').trim() } })
}

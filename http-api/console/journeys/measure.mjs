// Measures console latency with many runs: `./signalbox bench console [--quick] [--json]`. Exits with 1 if a target is missed.
import { withProvider } from './conversations.mjs'
import { browserPath, until, Environment } from './environment.mjs'

const flags = process.argv.slice(2)
if (!browserPath || flags.some((flag) => !['--quick', '--json'].includes(flag))) {
  console.error('signalbox: bench console accepts only --quick and --json. It needs Chromium on the PATH or in SIGNALBOX_CHROMIUM.')
  process.exit(2)
}
const RUNS = flags.includes('--quick') ? 2_000 : 100_000
const STEPS = 10_000
const TURNS = 500
const figures = []

/** Times the work repeatedly. The first sample counts like the others and is also reported separately. */
async function measure(what, aimMs, percentile, times, work) {
  console.error(what)
  const taken = []
  for (let i = 0; i < times; i++) {
    const begun = performance.now()
    await work(i)
    taken.push(Math.round(performance.now() - begun))
  }
  figures.push({ what, aimMs, percentile, ms: taken.toSorted((a, b) => a - b)[Math.ceil((times * percentile) / 100) - 1], firstMs: taken[0], worstMs: Math.max(...taken) })
}

async function filters(env) {
  for (let kind = 0; kind < 10; kind++) await env.workflow(`order${kind}`, ["sum: { set: { total: '${ .amount * 2 }' } }"])
  let next = 0
  await Promise.all(Array.from({ length: 32 }, async () => {
    for (let i = next++; i < RUNS; i = next++) {
      if (i % 10_000 === 0) console.error(`${i} of ${RUNS} runs`)
      await env.run(`order${i % 10}`, { amount: i % 97 === 0 ? {} : i }, { customer: `c${i % 5_000}` })
    }
  }))
  await env.run('order0', { amount: 1 }, { customer: 'last' })
  await until('all are listed', async () => (await env.request('GET', '/v1/runs?label=customer%3Dlast')).items.length)
  const kinds = [() => 'status=faulted', () => 'status=suspended', (i) => `namespace=default&workflow=order${i % 10}&status=faulted`, (i) => `label=customer%3Dc${i}`, (i) => `q=c${4_000 + i}`, (i) => `q=nowhere${i}`, (i) => `to=${new Date(Date.now() - i * 300).toISOString()}`]
  await measure(`a filter of ${RUNS} runs`, 300, 95, 210, (i) => env.request('GET', `/v1/runs?limit=100&${kinds[i % kinds.length](i)}`))
}

/** Creates a successful run and then a long run whose last step fails. */
async function long(env, name, steps, step) {
  await env.workflow(name, [`all: { for: { each: i, in: '\${ [range(${steps})] }' }, do: [{ one: ${step} }] }`, "sum: { set: { total: '${ $workflow.input.amount * 2 }' } }"])
  await env.ended((await env.run(name, { amount: 1 })).id)
  const { id } = await env.ended((await env.run(name, { amount: {} })).id)
  await until('it is listed', async () => (await env.request('GET', `/v1/runs?workflow=${name}&status=faulted`)).items.length)
  return id
}

/** Builds a thread with 4 kB in each turn, and opens it at its first and at its last call. */
async function thread(env, page) {
  const paragraph = 'The **order** was delivered on time, and `refund` is possible for thirty more days. '
  const answer = `${paragraph.repeat(30)}\n\n| Item | Amount |\n|---|---|\n${'| Kettle | 42.50 |\n'.repeat(10)}\n\`\`\`js\n${'refund(order)\n'.repeat(10)}\`\`\``
  const last = await withProvider(env, 'bench', answer, async (send) => {
    const messages = []
    for (let turn = 1; turn <= TURNS; turn++) {
      messages.push({ role: 'user', content: `Question ${turn}. ${paragraph.repeat(14)}` })
      await send(messages)
      messages.push({ role: 'assistant', content: answer })
    }
  })
  const opens = (query, selector) => async () => {
    await page.goto(`${env.url}/threads/${last.thread}${query}`, { waitUntil: 'commit' })
    await page.waitForFunction((wanted) => document.querySelector(wanted), selector, { polling: 20 })
  }
  const what = `a thread of ${TURNS} turns and 2 MB`
  await measure(`${what}, until its first answer is formatted`, 1_000, 50, 11, opens('', 'li[data-role=assistant] strong'))
  await measure(`${what}, until the answer of a link to its last call is formatted`, 1_000, 50, 11, opens(`?call=${last.id}`, 'li[aria-current] strong'))
  await measure(`${what}, until all turns have been appended`, 5_000, 50, 5, opens('', `li[data-role=assistant]:nth-child(${2 * TURNS})`))
}

const SET = "{ set: { n: '${ $i }' } }"
const CALL = "{ call: tool, with: { tool: echo, arguments: { n: '${ $i }' } } }"
const env = await Environment.open()
try {
  await filters(env)
  for (const [kind, step] of [['values', SET], ['calls', CALL]]) {
    const id = await long(env, kind, STEPS, step)
    await measure(`the diagnosis of ${STEPS} steps (${kind})`, 200, 50, 21, async () => {
      const { causes } = await env.request('GET', `/v1/runs/${id}/diagnosis`)
      if (causes[0].task !== '/do/1/sum') throw new Error(`The diagnosis reported the wrong cause: ${JSON.stringify(causes)}`)
    })
  }
  const id = await long(env, 'history', 3_334, CALL) // Each call produces six events.
  const page = await env.signedIn(env.admin)
  await measure('a history of 20000 events, until its last step is drawn', 1_000, 50, 11, async () => {
    await page.goto(`${env.url}/runs/${id}`, { waitUntil: 'commit' })
    await page.waitForFunction(() => document.querySelector('li[data-state=failed]'), null, { polling: 20 })
  })
  await thread(env, page)
} finally {
  await env.close()
}
console.log(flags.includes('--json') ? JSON.stringify(figures) : figures.map((it) => `${it.what}: p${it.percentile} ${it.ms} ms (first ${it.firstMs}, worst ${it.worstMs}), target ${it.aimMs}${it.ms > it.aimMs ? ': MISSED' : ''}`).join('\n'))
process.exitCode = figures.some(({ ms, aimMs }) => ms > aimMs) ? 1 : 0

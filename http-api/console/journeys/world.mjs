// What the journeys happen in: a gateway with the compliance example, the sandbox beside it, and a browser.
import { spawn, spawnSync } from 'node:child_process'
import { createHmac, randomUUID } from 'node:crypto'
import { chmodSync, mkdtempSync, openSync, readFileSync, rmSync } from 'node:fs'
import { createServer } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { chromium } from 'playwright-core'

const home = fileURLToPath(new URL('../../../', import.meta.url))
const example = join(home, 'examples/compliance')
const SECRET = 'it-is-no-secret-in-the-sandbox'
const PATIENCE = 240_000

/** Chromium as it is installed here: the setting, or what is on the PATH; nothing where there is none. */
export const browserPath = process.env.SIGNALBOX_CHROMIUM
  || ['chromium', 'chromium-browser', 'google-chrome'].map((name) => spawnSync('sh', ['-c', `command -v ${name}`], { encoding: 'utf8' }).stdout.trim()).find(Boolean)

/** Looks until there is something to see. */
export async function until(what, look, patience = PATIENCE) {
  const end = Date.now() + patience
  for (;;) {
    const seen = await look()
    if (seen) return seen
    if (Date.now() > end) throw new Error(`${what}: not within ${patience / 1000} s`)
    await new Promise((resolve) => setTimeout(resolve, 100))
  }
}

const free = () => new Promise((resolve) => {
  const server = createServer().listen(0, '127.0.0.1', () => {
    const { port } = server.address()
    server.close(() => resolve(port))
  })
})

export class World {
  static async open() {
    const world = new World()
    world.folder = mkdtempSync(join(tmpdir(), 'signalbox-journeys-'))
    // the embedded database may run as another user, who must get through
    chmodSync(world.folder, 0o711)
    world.port = await free()
    world.url = `http://127.0.0.1:${world.port}`
    try {
      const sandbox = await world.launch('sandbox', 'sandbox ready ', {}, 'sandbox', '--port', '0', '--data', join(world.folder, 'sandbox'), '--seed', example)
      world.sandbox = sandbox.child
      world.environment = { SANDBOX_URL: sandbox.url, COMPLIANCE_EXAMPLE: example }
      await world.start()
      world.admin = readFileSync(join(world.folder, 'data/admin.key'), 'utf8').trim()
      await world.ask('PUT', '/v1/tools/internal.repository-info', JSON.parse(readFileSync(join(example, 'internal.repository-info.json'), 'utf8')))
      await world.ask('PUT', '/v1/agents/reviewer', JSON.parse(readFileSync(join(example, 'reviewer.json'), 'utf8')))
      await world.deploy(readFileSync(join(example, 'review.yaml'), 'utf8'))
      world.carol = (await world.ask('POST', '/v1/keys', { principal: 'user:carol', roles: ['compliance-officer', 'member'] })).secret
      world.browser = await chromium.launch({ executablePath: browserPath, args: ['--disable-gpu', '--disable-quic', '--no-first-run', '--disable-background-networking', '--disable-component-update', '--disable-sync', '--force-color-profile=srgb'] })
      return world
    } catch (failure) {
      await world.close()
      throw failure
    }
  }

  /** Starts a program of the launcher and waits for the line that tells its address. */
  async launch(name, line, environment, ...words) {
    const file = join(this.folder, `${name}.out`)
    const out = openSync(file, 'w')
    const child = spawn(join(home, 'signalbox'), words, { cwd: this.folder, env: { ...process.env, ...environment }, stdio: ['ignore', out, out] })
    const url = await until(`${name} is ready`, () => {
      const said = readFileSync(file, 'utf8')
      if (child.exitCode !== null) throw new Error(`${name} ended: ${said}`)
      return said.split('\n').find((it) => it.startsWith(line))?.slice(line.length)
    })
    return { child, url }
  }

  async start() {
    const server = await this.launch('server', 'ready ', this.environment, 'start', '--foreground', '--port', String(this.port), '--data', join(this.folder, 'data'), '--config', join(example, 'sandbox.conf'))
    this.server = server.child
  }

  /** SIGKILL, as from a machine that fails. */
  async kill() {
    const ended = new Promise((resolve) => this.server.once('exit', resolve))
    this.server.kill('SIGKILL')
    await ended
  }

  async ask(method, path, body, key = this.admin) {
    const yaml = typeof body === 'string'
    const answer = await fetch(this.url + path, {
      method,
      headers: { Authorization: `Bearer ${key}`, ...(body && { 'Content-Type': yaml ? 'application/yaml' : 'application/json' }) },
      body: yaml ? body : body && JSON.stringify(body),
    })
    const text = await answer.text()
    if (!answer.ok) throw new Error(`${method} ${path}: ${answer.status} ${text}`)
    return text && JSON.parse(text)
  }

  deploy(definition) {
    return this.ask('POST', '/v1/workflows', definition)
  }

  /** Deploys these steps as a workflow. */
  workflow(name, steps, version = '1.0.0') {
    return this.deploy(`document: { dsl: '1.0.3', namespace: default, name: ${name}, version: '${version}' }\ndo:\n${steps.map((step) => `  - ${step}\n`).join('')}`)
  }

  /** A run of it, once it has ended or waits. */
  run(name, input, labels) {
    return this.ask('POST', '/v1/runs?wait=PT30S', { workflow: { namespace: 'default', name }, input, labels })
  }

  /** GitHub tells of a pull request; answers with the question that the review comes to. */
  async review() {
    const body = readFileSync(join(example, 'pull_request.json'))
    const delivery = randomUUID()
    const answer = await fetch(`${this.url}/v1/hooks/github`, {
      method: 'POST',
      headers: { 'Content-Type': 'application/json', 'X-GitHub-Event': 'pull_request', 'X-GitHub-Delivery': delivery, 'X-Hub-Signature-256': `sha256=${createHmac('sha256', SECRET).update(body).digest('hex')}` },
      body,
    })
    if (answer.status !== 202) throw new Error(`the delivery was answered ${answer.status}`)
    return until('the review asks', async () => {
      const { items: [run] } = await this.ask('GET', `/v1/runs?label=event%3D${delivery}`)
      const { items } = run ? await this.ask('GET', '/v1/approvals?status=open') : { items: [] }
      return items.find((it) => it.run === run.id)
    })
  }

  ended(run) {
    return until(`run ${run} ends`, async () => {
      const now = await this.ask('GET', `/v1/runs/${run}`)
      return ['completed', 'faulted', 'cancelled'].includes(now.status) && now
    })
  }

  /** A page of a browser of its own; what the browser complains of is kept. */
  async page(options = {}) {
    const context = await this.browser.newContext({ viewport: { width: 1440, height: 900 }, reducedMotion: 'reduce', ...options })
    const page = await context.newPage()
    page.setDefaultTimeout(30_000)
    page.complaints = []
    page.on('pageerror', (error) => page.complaints.push(error.message))
    // one style of react-aria's is refused at every start, which the console's own style sheet has as well
    page.on('console', (message) => /Content Security Policy/.test(message.text()) && !/inline style/.test(message.text()) && page.complaints.push(message.text()))
    return page
  }

  /** The same, of somebody who is signed in. */
  async signedIn(key = this.carol, options = {}) {
    const page = await this.page(options)
    const answer = await page.request.post(`${this.url}/v1/session`, { data: { key } })
    if (answer.status() !== 204) throw new Error(`signing in: ${answer.status()}`)
    return page
  }

  async close() {
    await this.browser?.close()
    for (const child of [this.server, this.sandbox]) {
      if (child && child.exitCode === null && child.signalCode === null) {
        const ended = new Promise((resolve) => child.once('exit', resolve))
        child.kill()
        await ended
      }
    }
    rmSync(this.folder, { recursive: true, force: true })
  }
}

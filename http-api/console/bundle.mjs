// The Node.js part of `bundle`. It installs and builds only when the sources have changed, checks the size
// and licence limits, and compresses the files that the gateway serves.
import { spawnSync } from 'node:child_process'
import { createHash } from 'node:crypto'
import { copyFileSync, existsSync, mkdirSync, readFileSync, readdirSync, rmSync, writeFileSync } from 'node:fs'
import { dirname, join, relative } from 'node:path'
import { fileURLToPath } from 'node:url'
import { constants, gzipSync } from 'node:zlib'

/** The maximum gzipped size of the scripts that any page needs for its first load. */
const SCRIPTS_AT_MOST = 300 * 1024
const LICENCES = new Set(['MIT', 'ISC', 'Apache-2.0', '0BSD', 'BSD-2-Clause', 'BSD-3-Clause', 'OFL-1.1', 'Unlicense', 'CC0-1.0'])
const PACKED = /\.(js|css|html|svg|json|txt|map)$/

const here = dirname(fileURLToPath(import.meta.url))
const target = process.argv[2]
/** A fast build skips the type check. Its result is never reused by a checked build. */
const fast = process.argv[3] === 'fast'
const out = join(target, 'classes/console')
const stamp = join(target, 'console.made')
const dist = join(here, 'dist')

function files(folder) {
  return readdirSync(folder, { withFileTypes: true })
    .sort((a, b) => (a.name < b.name ? -1 : 1))
    .flatMap((it) => (it.isDirectory() ? files(join(folder, it.name)) : [join(folder, it.name)]))
}

function fail(why) {
  console.error(`Console build failed: ${why}`)
  process.exit(1)
}

function run(...words) {
  const { status, stdout, stderr, error } = spawnSync(words[0], words.slice(1), { cwd: here, encoding: 'utf8', maxBuffer: 1 << 26 })
  if (status !== 0) fail(`\`${words.join(' ')}\` failed: ${error ?? ''}\n${stdout}${stderr}`)
}

/** Hashes all inputs of the build. */
function digest() {
  const hash = createHash('sha256').update(process.version)
  const api = join(here, '../src/main/resources/io/signalbox/http/openapi.yaml')
  const own = readdirSync(here, { withFileTypes: true }).filter((it) => it.isFile()).map((it) => join(here, it.name)).sort()
  const made = join(here, 'src/api/schema.d.ts')
  for (const file of [api, ...own, ...files(join(here, 'src')), ...files(join(here, 'public'))]) {
    if (file !== made) hash.update(relative(here, file)).update('\0').update(readFileSync(file)).update('\0')
  }
  return hash.digest('hex')
}

/** Returns whether the packages in the lock file are installed. Optional packages for other platforms are ignored. */
function installed() {
  const there = join(here, 'node_modules/.package-lock.json')
  if (!existsSync(there)) return false
  const has = JSON.parse(readFileSync(there, 'utf8')).packages
  const wanted = JSON.parse(readFileSync(join(here, 'package-lock.json'), 'utf8')).packages
  return Object.entries(wanted).every(([at, it]) => at === '' || it.optional || has[at]?.version === it.version)
}

/** Finds the page with the most script, counting the entry point, the page and their imports. */
function heaviest(manifest) {
  const size = (name) => gzipSync(readFileSync(join(dist, manifest[name].file))).length
  const closure = (name, seen = new Set()) => {
    if (!seen.has(name)) {
      seen.add(name)
      for (const next of manifest[name].imports ?? []) closure(next, seen)
    }
    return seen
  }
  const entry = Object.keys(manifest).find((name) => manifest[name].isEntry)
  const pages = [entry, ...(manifest[entry].dynamicImports ?? [])]
  return pages
    .map((page) => ({ page, bytes: [...new Set([...closure(entry), ...closure(page)])].reduce((sum, it) => sum + size(it), 0) }))
    .reduce((most, it) => (it.bytes > most.bytes ? it : most))
}

const begun = Date.now()
const now = digest()
const reusable = fast ? [now, `${now} unchecked`] : [now]
if (existsSync(stamp) && reusable.includes(readFileSync(stamp, 'utf8')) && existsSync(join(out, 'index.html'))) process.exit(0)
if (!installed()) {
  run('npm', 'ci', '--no-audit', '--no-fund', '--ignore-scripts')
  // CI's cache recognizes a complete installation by this copy.
  copyFileSync(join(here, 'package-lock.json'), join(here, 'node_modules/.installed-lock.json'))
}
if (fast) run(join(here, 'node_modules/.bin/vite'), 'build')
else run('npm', 'run', 'build')

const most = heaviest(JSON.parse(readFileSync(join(dist, '.vite/manifest.json'), 'utf8')))
const kib = (bytes) => `${Math.ceil(bytes / 1024)} KiB`
if (most.bytes > SCRIPTS_AT_MOST) fail(`${most.page} loads ${kib(most.bytes)} of gzipped script, but the limit is ${kib(SCRIPTS_AT_MOST)}.`)
const notices = readFileSync(join(dist, '.vite/license.md'), 'utf8')
for (const [, name, licence] of notices.matchAll(/^## (.+) - \S+ \((.+)\)$/gm)) {
  // Every part of a conjunction must be allowed, and one alternative of each part suffices.
  const allowed = licence.split(/ AND | and /).every((part) => part.split(/ OR | or |[()]/).some((it) => LICENCES.has(it.trim())))
  if (!allowed) fail(`${name} uses the licence ${licence}, which is not on the list of allowed licences.`)
}

rmSync(out, { recursive: true, force: true })
const served = files(dist).filter((file) => !relative(dist, file).startsWith('.vite'))
const lines = []
const keep = (name, bytes) => {
  mkdirSync(dirname(join(out, name)), { recursive: true })
  writeFileSync(join(out, name), bytes)
  const small = PACKED.test(name) ? gzipSync(bytes, { level: constants.Z_BEST_COMPRESSION }) : bytes
  if (small.length < bytes.length) writeFileSync(join(out, `${name}.gz`), small)
  lines.push(`${small.length < bytes.length ? 'gzip' : 'plain'} ${name}`)
}
for (const file of served) keep(relative(dist, file), readFileSync(file))
keep('third-party.txt', Buffer.from(notices))
writeFileSync(join(out, 'files'), `${lines.join('\n')}\n`)
writeFileSync(stamp, reusable.at(-1))
console.log(`Built the console in ${((Date.now() - begun) / 1000).toFixed(1)} s. The largest page is ${most.page}, with ${kib(most.bytes)} of script.`)

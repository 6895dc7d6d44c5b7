// Runs the console's linter and unit tests. SIGNALBOX_TIER=lint or unit selects one of them.
import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { describe, test } from 'node:test'
import { fileURLToPath } from 'node:url'

const cwd = fileURLToPath(new URL('..', import.meta.url))

describe('the source of the console', () => {
  for (const script of { lint: ['lint'], unit: ['test'] }[process.env.SIGNALBOX_TIER] ?? ['lint', 'test']) {
    test(`npm run ${script}`, () => {
      const { status, stdout, stderr } = spawnSync('npm', ['run', script], { cwd, encoding: 'utf8', maxBuffer: 1 << 26 })
      assert.equal(status, 0, stdout + stderr)
    })
  }
})

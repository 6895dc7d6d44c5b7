import { execFileSync } from 'node:child_process'
import { expect, test } from 'vitest'
import { SNIPPETS } from './snippets'

const input = { url: 'http://[::1]:7420/gateway', key: 'sbk_1', model: `local/it's "$HOME" \`a\` \\b` }

/** Runs a snippet with a shell function in place of its client, and returns the arguments that the client got. */
function argumentsOf(client: string, program: string): string[] {
  const script = `${program}() { printf '%s\\n' "$@"; }\n${SNIPPETS[client]!(input).at(-1)!.text}`
  return execFileSync('sh', ['-c', script], { encoding: 'utf8' }).trimEnd().split('\n')
}

test('a shell passes the address and the model on unchanged', () => {
  const curl = argumentsOf('curl', 'curl')
  expect([curl[0], (JSON.parse(curl.at(-1)!) as { model: string }).model]).toEqual([`${input.url}/v1/chat/completions`, input.model])
  expect(argumentsOf('Claude Code', 'claude')).toContain(input.model)
  expect(argumentsOf('Codex', 'codex')).toContain(input.model)
  expect(argumentsOf('Gemini CLI', 'gemini')).toContain(input.model)
  expect(argumentsOf('OpenCode', 'opencode')).toContain(`openai/${input.model}`)
})

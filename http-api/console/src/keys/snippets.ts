export interface SnippetInput { url: string; key: string; model: string }

/** Text to copy. A part with a `file` belongs in that file, and any other part is a command or a program. */
export interface SnippetPart { file?: string; text: string }

/** Quotes a word for a POSIX shell. */
export const shellWord = (text: string): string => (/^[\w@%+=:,./-]+$/.test(text) ? text : `'${text.replaceAll("'", `'\\''`)}'`)

/** A JSON string is also a string in Python, JavaScript and TOML. */
const literal = (text: string): string => JSON.stringify(text)

/** A client knows the models of its own provider by their bare names. */
const without = (provider: string, model: string): string => model.replace(new RegExp(`^(${provider}|route)/`), '')

const lines = (...all: string[]): SnippetPart => ({ text: all.join('\n') })
const command = (...all: string[]): SnippetPart => ({ text: all.join(' \\\n  ') })

/** The first call of each client. */
export const SNIPPETS: Record<string, (input: SnippetInput) => SnippetPart[]> = {
  curl: ({ url, key, model }) => [command(
    `curl ${shellWord(`${url}/v1/chat/completions`)}`,
    `-H ${shellWord(`Authorization: Bearer ${key}`)}`,
    `-H 'Content-Type: application/json'`,
    `-d ${shellWord(JSON.stringify({ model, messages: [{ role: 'user', content: 'Hello' }] }))}`,
  )],
  'OpenAI Python': ({ url, key, model }) => [lines(
    'import openai',
    '',
    `client = openai.OpenAI(base_url=${literal(`${url}/v1`)}, api_key=${literal(key)})`,
    `reply = client.chat.completions.create(model=${literal(model)}, messages=[{"role": "user", "content": "Hello"}])`,
    'print(reply.choices[0].message.content)',
  )],
  'OpenAI Node.js': ({ url, key, model }) => [lines(
    'import OpenAI from "openai"',
    '',
    `const client = new OpenAI({ baseURL: ${literal(`${url}/v1`)}, apiKey: ${literal(key)} })`,
    `const reply = await client.chat.completions.create({ model: ${literal(model)}, messages: [{ role: "user", content: "Hello" }] })`,
    'console.log(reply.choices[0].message.content)',
  )],
  'Anthropic Python': ({ url, key, model }) => [lines(
    'import anthropic',
    '',
    `client = anthropic.Anthropic(base_url=${literal(url)}, api_key=${literal(key)})`,
    `reply = client.messages.create(model=${literal(model)}, max_tokens=1024, messages=[{"role": "user", "content": "Hello"}])`,
    'print(reply.content[0].text)',
  )],
  'Google Python': ({ url, key, model }) => [lines(
    'from google import genai',
    '',
    `client = genai.Client(api_key=${literal(key)}, http_options={"base_url": ${literal(url)}})`,
    `print(client.models.generate_content(model=${literal(without('gemini', model))}, contents="Hello").text)`,
  )],
  'Claude Code': ({ url, key, model }) => [command(
    `ANTHROPIC_BASE_URL=${shellWord(url)}`,
    `ANTHROPIC_API_KEY=${shellWord(key)}`,
    `claude --model ${shellWord(without('anthropic', model))} -p Hello`,
  )],
  Codex: ({ url, key, model }) => [
    { file: '~/.codex/config.toml', text: `openai_base_url = ${literal(`${url}/v1`)}\nweb_search = "disabled"` },
    command(`CODEX_API_KEY=${shellWord(key)}`, `codex exec --model ${shellWord(without('openai', model))} Hello`),
  ],
  'Gemini CLI': ({ url, key, model }) => [
    { file: '~/.gemini/settings.json', text: JSON.stringify({ security: { auth: { selectedType: 'gemini-api-key' } } }) },
    command(
      `GOOGLE_GEMINI_BASE_URL=${shellWord(url)}`,
      `GEMINI_API_KEY=${shellWord(key)}`,
      `gemini --skip-trust --model ${shellWord(without('gemini', model))} -p Hello`,
    ),
  ],
  OpenCode: ({ url, key, model }) => {
    const name = without('openai', model)
    return [
      { file: '~/.config/opencode/opencode.json', text: JSON.stringify({ provider: { openai: { options: { baseURL: `${url}/v1` }, models: { [name]: {} } } } }) },
      command(`OPENAI_API_KEY=${shellWord(key)}`, `opencode run --model ${shellWord(`openai/${name}`)} Hello`),
    ]
  },
}

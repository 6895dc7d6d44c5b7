import type { Part } from './model'

/** The tags in which Claude Code, Codex and Gemini CLI put their own context into a user's message. */
const TAGS = ['system-reminder', 'environment_context', 'user_instructions', 'session_context']

/** Moves the tagged blocks with which texts begin into one collapsed part, so that the user's request is easy to find. */
export function collapseClientContext(parts: Part[]): Part[] {
  const blocks: { tag: string; text: string }[] = []
  const others = parts.flatMap((part): Part[] => {
    if (part.type !== 'text') return [part]
    let text = part.text
    for (let block = leadingBlock(text); block; block = leadingBlock(text)) {
      blocks.push(block)
      text = text.slice(block.text.length)
    }
    return text.trim() === '' ? [] : [{ type: 'text', text }]
  })
  if (blocks.length === 0) return parts
  const tags = [...new Set(blocks.map(({ tag }) => tag))]
  return [{ type: 'context', tags, text: blocks.map(({ text }) => text.trim()).join('\n\n') }, ...others]
}

function leadingBlock(text: string): { tag: string; text: string } | undefined {
  const tag = TAGS.find((each) => text.trimStart().startsWith(`<${each}>`))
  const end = tag ? text.indexOf(`</${tag}>`) : -1
  return tag && end >= 0 ? { tag, text: text.slice(0, end + `</${tag}>`.length) } : undefined
}

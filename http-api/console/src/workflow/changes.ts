import { heading } from './names'
import { restoreDigits } from './scalar'
import { every, read, type Block } from './tree'

/** Describes which steps were added, deleted, moved, renamed or changed between two versions. */
export function changes(before: string, after: string): string[] {
  const [old, now] = [read(before), read(after)]
  for (const { document } of [old, now]) restoreDigits(document)
  const [was, is] = [[...every(old.main)], [...every(now.main)]]
  const own = (block: Block) => JSON.stringify(bare(block))
  const found = (block: Block, among: Block[]) => among.find((other) => other.name === block.name && other.path.length === block.path.length) ?? among.find((other) => other.name === block.name)
  const gone = was.filter((block) => !found(block, is))
  const said: string[] = []
  for (const block of is) {
    const former = found(block, was)
    if (former) {
      if (own(former) !== own(block)) said.push(`Changed ${heading(block.name)}`)
      else if (around(former, was, is) !== around(block, is, was)) said.push(`Moved ${heading(block.name)}`)
      continue
    }
    const renamed = gone.findIndex((other) => own(other) === own(block))
    if (renamed < 0) said.push(`Added ${heading(block.name)}`)
    else said.push(`Renamed ${heading(gone.splice(renamed, 1)[0]!.name)} to ${heading(block.name)}`)
  }
  said.push(...gone.map(({ name }) => `Deleted ${heading(name)}`))
  const rest = ({ document }: typeof old) => {
    const all = document.toJS() as { document?: object } | null
    return JSON.stringify({ ...all, do: null, document: { ...all?.document, version: null } })
  }
  if (rest(old) !== rest(now)) said.push('Changed the workflow settings')
  return said
}

/** Returns a step without its nested steps, which are compared separately. */
function bare({ task, lists, path }: Block): unknown {
  const copy = (task?.toJSON() ?? null) as Record<string, unknown> | null
  for (const list of lists) {
    const keys = list.path.slice(path.length)
    const owner = keys.slice(0, -1).reduce<Record<string, unknown> | undefined>((node, key) => node?.[key] as Record<string, unknown> | undefined, copy ?? undefined)
    if (owner) owner[String(keys.at(-1))] = null
  }
  return copy
}

/** Identifies a step's position by its list and its predecessor among the steps that both versions have. */
function around(block: Block, all: Block[], others: Block[]): string {
  const list = block.path.slice(0, -2).filter((part) => typeof part === 'string').join('/')
  const names = new Set(others.map(({ name }) => name))
  const above = all.filter((other) => other.path.length === block.path.length && other.path.slice(0, -2).join('/') === block.path.slice(0, -2).join('/') && (other.path.at(-2) as number) < (block.path.at(-2) as number) && names.has(other.name))
  return `${list} ${above.at(-1)?.name ?? ''}`
}

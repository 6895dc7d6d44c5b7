import { diff } from './diff'

/** A run of merged lines, or a conflict between two edits of the same lines. */
export type Piece = { same: string[] } | { mine: string[]; theirs: string[] }

interface Edit { from: number; to: number; lines: string[] }

/** Performs a three-way merge, line by line. */
export function merge(base: string, mine: string, theirs: string): Piece[] {
  const lines = base.split('\n')
  const [a, b] = [edits(base, mine), edits(base, theirs)]
  const pieces: Piece[] = []
  const agree = (more: string[]) => {
    const last = pieces.at(-1)
    if (last && 'same' in last) last.same.push(...more)
    else if (more.length > 0) pieces.push({ same: [...more] })
  }
  let at = 0
  while (a.length > 0 || b.length > 0) {
    const from = Math.min(a[0]?.from ?? Infinity, b[0]?.from ?? Infinity)
    agree(lines.slice(at, from))
    // Overlapping and adjacent edits form one conflict.
    const [ours, others]: [Edit[], Edit[]] = [[], []]
    let to = from
    for (;;) {
      const next = [[a, ours], [b, others]].find(([left]) => left![0] && (left![0].from < to || left![0].from === from || (left![0].from === to && ours.length + others.length > 0)))
      if (!next) break
      const edit = next[0]!.shift()!
      next[1]!.push(edit)
      to = Math.max(to, edit.to)
    }
    const [left, right] = [made(lines, from, to, ours), made(lines, from, to, others)]
    if (others.length === 0 || left.join('\n') === right.join('\n')) agree(left)
    else if (ours.length === 0) agree(right)
    else pieces.push({ mine: left, theirs: right })
    at = to
  }
  agree(lines.slice(at))
  return pieces
}

/** Returns the merged text, given a choice for each conflict. */
export function merged(pieces: Piece[], choices: readonly ('mine' | 'theirs')[]): string {
  let question = 0
  return pieces.flatMap((piece) => ('same' in piece ? piece.same : piece[choices[question++] ?? 'mine'])).join('\n')
}

function edits(base: string, text: string): Edit[] {
  const found: Edit[] = []
  let at = 0
  let open: Edit | null = null
  for (const { sign, text: line } of diff(base, text)) {
    if (sign === ' ') { open = null; at++; continue }
    if (!open) found.push((open = { from: at, to: at, lines: [] }))
    if (sign === '+') open.lines.push(line)
    else open.to = ++at
  }
  return found
}

function made(lines: string[], from: number, to: number, edits: Edit[]): string[] {
  const result: string[] = []
  let at = from
  for (const edit of edits) {
    result.push(...lines.slice(at, edit.from), ...edit.lines)
    at = edit.to
  }
  return [...result, ...lines.slice(at, to)]
}

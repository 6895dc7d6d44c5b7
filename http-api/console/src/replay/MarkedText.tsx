import { useMemo, useState } from 'react'
import { withVisibleCodes } from '../ui/invisible'
import { markWords } from './comparison'
import css from './Replay.module.css'

const SHORT_LENGTH = 600
const CONTEXT_LENGTH = 200

/** Shows plain text and marks the words that `other` lacks. A long text is shortened to the part with its first difference. */
export function MarkedText({ text, other = text, exact, whole: isAlwaysWhole }: { text: string; other?: string | undefined; /** Shows invisible characters as their codes. */ exact?: boolean; /** Never shortens the text. */ whole?: boolean }) {
  const [whole, setWhole] = useState(false)
  const isLong = !isAlwaysWhole && text.length > SHORT_LENGTH + CONTEXT_LENGTH
  const passages = useMemo(() => {
    const all = text === other ? [{ text, differs: false }] : markWords(text, other)
    if (!isLong || whole) return all
    const from = all.length > 1 && !all[0]!.differs ? Math.max(0, all[0]!.text.length - CONTEXT_LENGTH) : 0
    const shown = [{ text: from > 0 ? '… ' : '', differs: false }]
    let offset = 0
    for (const passage of all) {
      shown.push({ ...passage, text: passage.text.slice(Math.max(0, from - offset), Math.max(0, from + SHORT_LENGTH - offset)) })
      offset += passage.text.length
    }
    return [...shown, { text: from + SHORT_LENGTH < text.length ? ' …' : '', differs: false }].filter((it) => it.text !== '')
  }, [text, other, isLong, whole])
  const show = exact ? withVisibleCodes : String
  return (
    <span className={css.text}>
      {passages.map((it, i) => (it.differs ? <span key={i}><mark>{show(it.text.trimEnd())}</mark>{show(it.text.slice(it.text.trimEnd().length))}</span> : show(it.text)))}
      {isLong && <> <button type="button" className={css.link} aria-expanded={whole} onClick={() => setWhole(!whole)}>{whole ? 'Show less' : 'Show all'}</button></>}
    </span>
  )
}

import { useEffect, useRef, useState } from 'react'
import { Input, Label, SearchField } from 'react-aria-components'

const DEBOUNCE_MS = 250

/** A search field that waits for a typing pause before it searches. */
export function SearchBox({ label, placeholder, words, find }: { label: string; placeholder: string; words: string; find: (words: string) => void }) {
  const [typed, setTyped] = useState<string>()
  const due = useRef(0)
  useEffect(() => () => clearTimeout(due.current), [])
  const onChange = (next: string) => {
    setTyped(next)
    clearTimeout(due.current)
    due.current = window.setTimeout(() => find(next.trim()), DEBOUNCE_MS)
  }
  return <SearchField value={typed ?? words} onChange={onChange} onBlur={() => setTyped(undefined)}><Label>{label}</Label><Input placeholder={placeholder} /></SearchField>
}

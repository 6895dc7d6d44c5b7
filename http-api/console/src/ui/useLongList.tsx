import { useState } from 'react'
import { Input, Label, SearchField } from 'react-aria-components'
import { Toolbar } from './Table'

/**
 * Shows the start of a list that is loaded in full. `rows` and `more` are for a `Table`.
 * `search` is a field that filters the list by name. It is absent while the whole list fits.
 */
export function useLongList<T>(all: T[], label: string, nameOf: (item: T) => string, firstRows = 50) {
  const [limit, setLimit] = useState(firstRows)
  const [typed, setTyped] = useState('')
  const words = typed.trim().toLowerCase()
  const found = words === '' ? all : all.filter((item) => nameOf(item).toLowerCase().includes(words))
  const search = (all.length > firstRows || typed !== '') && (
    <Toolbar>
      <SearchField value={typed} onChange={(text) => { setTyped(text); setLimit(firstRows) }}><Label>{label}</Label><Input /></SearchField>
      <p role="status" className="quiet">{Math.min(limit, found.length).toLocaleString('en')} of {found.length.toLocaleString('en')} shown</p>
    </Toolbar>
  )
  return { search, rows: found.slice(0, limit), more: found.length > limit ? () => setLimit(limit + 4 * firstRows) : undefined }
}

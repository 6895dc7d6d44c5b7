import { useState } from 'react'
import type { Schemas } from '../api/gateway'
import { TextInput } from '../forms/inputs'
import { Button } from '../ui/Button'
import { StatusBadge } from '../ui/StatusBadge'
import { Card, Table, Toolbar } from '../ui/Table'
import { countOf } from '../ui/quantities'
import css from './Tools.module.css'
import { matchesSearch, RISKS } from './toolSources'

type Preview = Schemas['OpenApiPreview']
type Operation = Preview['operations'][number]

const ROWS = 50

/** The ids of the operations that become tools, and of those among them that need approval. */
export interface Selection { chosen: string[]; guarded: string[] }

/** Lists a document's operations with check boxes. The buttons apply to all operations that match the search. */
export function OperationChooser({ preview, selection, onChange }: { preview: Preview; selection: Selection; onChange: (selection: Selection) => void }) {
  const [search, setSearch] = useState('')
  const [shown, setShown] = useState(ROWS)
  const found = preview.operations.filter(({ id, method, path, summary }) => matchesSearch(search, id, method, path, summary))
  const mark = (key: keyof Selection, operations: Operation[], isOn: boolean) => {
    const ids = operations.filter(({ unsupported }) => !unsupported).map(({ id }) => id)
    onChange({ ...selection, [key]: isOn ? [...new Set([...selection[key], ...ids])] : selection[key].filter((id) => !ids.includes(id)) })
  }
  const choice = (it: Operation) => (
    <label className={css.operation}>
      <input type="checkbox" disabled={!!it.unsupported} checked={selection.chosen.includes(it.id)} onChange={({ target }) => mark('chosen', [it], target.checked)} />
      <span>{it.id}{it.id !== `${it.method} ${it.path}` && <small>{it.method} {it.path}</small>}</span>
    </label>
  )
  const description = (it: Operation) => (
    <div>
      {preview.changes?.added.includes(it.id) && <p><StatusBadge small state="caution" word="New" /></p>}
      {it.deprecated && <p><StatusBadge small state="caution" word="Deprecated" /></p>}
      {it.unsupported ? <span className="quiet">Not supported. {it.unsupported}</span> : <span className={css.summary}>{it.summary}</span>}
    </div>
  )
  const approval = (it: Operation) => selection.chosen.includes(it.id) && (
    <input type="checkbox" className={css.tick} aria-label={`Require approval for ${it.id}`} checked={selection.guarded.includes(it.id)}
      onChange={({ target }) => mark('guarded', [it], target.checked)} />
  )
  return (
    <Card title="Operations" lead={`${selection.chosen.length} of ${countOf(preview.operations.length, 'operation')} chosen. Each becomes a tool.`}>
      <Toolbar>
        <TextInput label="Search" value={search} onChange={setSearch} />
        <div className={css.buttons}>
          <Button onPress={() => mark('chosen', found, true)}>Choose all</Button>
          <Button onPress={() => mark('chosen', found.filter(({ risk }) => risk === 'read'), true)}>Choose read-only</Button>
          <Button onPress={() => mark('chosen', found, false)}>Choose none</Button>
          <Button onPress={() => mark('guarded', found.filter(({ risk }) => risk !== 'read'), true)}>Require approval for writes</Button>
        </div>
      </Toolbar>
      <div className={css.columns}>
        <Table label="Operations" rows={found.slice(0, shown)} of={({ id }) => id} empty="No operation matches the search."
          more={found.length > shown ? () => setShown(shown + 4 * ROWS) : undefined} columns={[
            { name: 'Operation', show: choice },
            { name: 'Description', show: description },
            { name: 'Risk', show: ({ risk }) => RISKS[risk] },
            { name: 'Needs approval', show: approval },
          ]} />
      </div>
    </Card>
  )
}

/** Shows how a document differs from the pinned one. `inUse` are the operations that are tools now. */
export function DocumentChanges({ changes: { added, removed, changed }, inUse }: { changes: NonNullable<Preview['changes']>; inUse: string[] }) {
  const isSame = added.length + removed.length + changed.length === 0
  return (
    <Card title="Changes" lead={isSame ? undefined : 'The tools stay as they are until you save.'}>
      <div className={css.changes}>
        {isSame && <p>The operations are the same as in the pinned document.</p>}
        {removed.length > 0 && <><h3>Removed</h3><ul>{removed.map((id) => <li key={id}>{id}{inUse.includes(id) && <b>: saving deletes its tool</b>}</li>)}</ul></>}
        {changed.length > 0 && <><h3>Changed</h3><ul>{changed.map(({ id, details }) => <li key={id}><b>{id}</b>{!inUse.includes(id) && ' (not a tool)'}: {details.join(' ')}</li>)}</ul></>}
        {added.length > 0 && <><h3>Added</h3><p>These become tools only if you choose them below: {added.join(', ')}</p></>}
      </div>
    </Card>
  )
}

import { Link } from '@tanstack/react-router'
import { useState, type ReactNode } from 'react'
import type { SessionOwner } from '../agents/useSessionOwner'
import { gateway, unwrap } from '../api/gateway'
import { useList } from '../api/lists'
import { usePermissions } from '../api/permissions'
import { DialogButton, DialogForm } from '../forms/dialogs'
import { TextInput } from '../forms/inputs'
import { parseAmount, parseName } from '../ui/formValues'
import { Notice } from '../ui/Notice'
import { Picker } from '../ui/Picker'
import { countOf } from '../ui/quantities'
import type { CaseSources } from './sources'

const SHOWN_ITEMS = 10

/** A button that saves past work as cases. `what` names that work in the dialog's title. */
export default function SaveToSuite({ what, sources, owner, look = 'plain' }: { what: string; sources: CaseSources; owner?: SessionOwner; look?: 'plain' | 'quiet' }) {
  return usePermissions()('suite:write') && (
    <DialogButton button="Save to a suite …" look={look}><SaveCasesForm title={`Save ${what} to a suite`} sources={() => sources} owner={owner} isSearch={!!sources.search} /></DialogButton>
  )
}

interface SaveCasesProps { title: string; /** Without it, the form asks for a suite. */ suite?: string; sources: () => CaseSources; owner?: SessionOwner; isSearch: boolean; children?: ReactNode }

export function SaveCasesForm({ title, suite, sources, owner, isSearch, children }: SaveCasesProps) {
  const suites = useList('/v1/suites', 'suite:read')
  const [name, setName] = useState(suite ?? '')
  const [limit, setLimit] = useState('50')
  const send = () => {
    const { search, ...listed } = sources()
    const most = parseAmount('Most cases', limit, 'whole') ?? 50
    if (most < 1 || most > 500) throw new Error('“Most cases” must be between 1 and 500.')
    const body = { ...(search ? { search: { ...search, limit: most } } : listed), newSuite: { text: 'review' as const } }
    return unwrap(gateway.POST('/v1/suites/{name}/cases', { params: { path: { name: parseName('Suite', name) }, query: owner }, body }))
  }
  return (
    <DialogForm title={title} send={send} outcome={({ added, skipped, warnings = [] }) => (
      <>
        <Notice tone="success">The suite {suite ?? <Link to="/suites/$name" params={{ name: name.trim() }}>{name}</Link>} has received {countOf(added.length, 'case')}.</Notice>
        {warnings.length > 0 && (
          <Notice>
            <p>The save has {countOf(warnings.length, 'warning')}{warnings.length > SHOWN_ITEMS && ', such as these'}:</p>
            <ul>{warnings.slice(0, SHOWN_ITEMS).map((it) => <li key={it.case + it.detail}><b>{it.case}</b>: {it.detail}</li>)}</ul>
          </Notice>
        )}
        {skipped.length > 0 && (
          <Notice>
            <p>{skipped.length.toLocaleString('en')} could not be saved{skipped.length > SHOWN_ITEMS && ', such as these'}:</p>
            <ul>{skipped.slice(0, SHOWN_ITEMS).map(({ source, detail }) => <li key={source.id}><b>{source.id}</b>: {detail}</li>)}</ul>
          </Notice>
        )}
      </>
    )}>
      <p>A case keeps a copy of the recording, so that a changed agent can be tested against it. Retention does not remove it. Work that is already a case gets a new recording and input, and keeps its checks.</p>
      {!suite && (
        <Picker label="Suite" allowCustom value={name} onChange={setName} hint="A new name creates a suite that reviews texts." empty="There is no suite yet. Type a name to create one."
          options={suites.map((it) => ({ value: it.name, description: countOf(it.cases, 'case') }))} />
      )}
      {children}
      {isSearch && <TextInput label="Most cases" kind="number" value={limit} onChange={setLimit} hint="The newest ones are saved, up to 500. Replays are left out." />}
    </DialogForm>
  )
}

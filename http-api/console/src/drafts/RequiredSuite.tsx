import { Link } from '@tanstack/react-router'
import { useState } from 'react'
import type { Schemas } from '../api/gateway'
import { useList } from '../api/lists'
import { usePermissions } from '../api/permissions'
import { NEW, useSeen } from '../api/save'
import { exactPercent, parsePassRate } from '../evaluations/report'
import { ActionDialog } from '../forms/ActionDialog'
import { DialogButton, DialogForm } from '../forms/dialogs'
import { FieldRow, TextInput } from '../forms/inputs'
import { parseAmount, parseName } from '../ui/formValues'
import { Picker } from '../ui/Picker'
import { countOf } from '../ui/quantities'
import { removeRequiredSuite, setRequiredSuite, useRequiredSuite, type Owner } from './api'
import css from './Drafts.module.css'

/** Names the suite that a change of an agent or a crew must pass. An administrator can change it. */
export default function RequiredSuite({ owner }: { owner: Owner }) {
  const { data: required, error } = useRequiredSuite(owner)
  const mayChange = usePermissions()('admin:suite:write')
  if (required === undefined && error) return <section className={css.required}><h2>Required suite</h2><p role="alert">It could not be loaded. {error.message}</p></section>
  if (required === undefined || (!required && !mayChange)) return null
  return (
    <section className={css.required}>
      <h2>Required suite</h2>
      {required ? (
        <p>
          A change must pass <Link to="/suites/$name" params={{ name: required.suite }}>{required.suite}</Link> in {exactPercent(required.minPassRate)}% of the trials
          {required.minRepeats > 1 && `, with at least ${required.minRepeats} repeats,`} before it becomes live.
        </p>
      ) : <p>No suite is required, so a change can become live without a test.</p>}
      {mayChange && (
        <div>
          <DialogButton button={required ? 'Change requirement …' : 'Require a suite …'} look="plain"><RequirementForm owner={owner} required={required} /></DialogButton>
          {required && (
            <ActionDialog button="Stop requiring …" title={`Stop requiring ${required.suite}?`} act="Stop requiring" stop resource={required} send={(_, seen) => removeRequiredSuite(owner, seen)}>
              <p>A change of {owner.name} can then become live without a test.</p>
            </ActionDialog>
          )}
        </div>
      )}
    </section>
  )
}

function RequirementForm({ owner, required: shown }: { owner: Owner; required: Schemas['RequiredSuite'] | null }) {
  const required = useSeen(shown)
  const suites = useList('/v1/suites', 'suite:read')
  const [suite, setSuite] = useState(required?.suite ?? '')
  const [passRate, setPassRate] = useState(exactPercent(required?.minPassRate ?? 1))
  const [repeats, setRepeats] = useState(String(required?.minRepeats ?? 1))
  const send = () => setRequiredSuite(owner, { suite: parseName('Suite', suite), minPassRate: parsePassRate(passRate), minRepeats: parseAmount('Fewest repeats', repeats, 'whole') ?? 1 }, required ?? NEW)
  return (
    <DialogForm title={`Require a suite for ${owner.name}`} send={send} labels={{ minRepeats: 'Fewest repeats' }}>
      <p>Every change must then pass the suite as a draft before it becomes live. This includes a roll-back and a deployment.</p>
      <Picker label="Suite" value={suite} onChange={setSuite} options={suites.map((it) => ({ value: it.name, description: countOf(it.cases, 'case') }))}
        empty="There is no suite yet. Open a session or a run, and select “Save to a suite”." />
      <FieldRow>
        <TextInput label="Required pass rate" kind="number" value={passRate} onChange={setPassRate} hint="In percent of the trials." />
        <TextInput label="Fewest repeats" kind="number" value={repeats} onChange={setRepeats} hint="Trials for each case." />
      </FieldRow>
    </DialogForm>
  )
}

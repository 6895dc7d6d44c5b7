import { Link, useNavigate } from '@tanstack/react-router'
import { useId, useRef, useState } from 'react'
import { useSeen, type Seen } from '../api/save'
import { DialogForm } from '../forms/dialogs'
import { CheckInput, MoreFields, TextInput } from '../forms/inputs'
import { parseName } from '../ui/formValues'
import { Notice } from '../ui/Notice'
import { countOf } from '../ui/quantities'
import { exportSuite, importSuite, type ExportReport } from './suiteFiles'
import { warningsOf } from './SuiteForms'

const MAX_LISTED = 500

const lines = (text: string) => text.split('\n').map((line) => line.trim()).filter(Boolean)

export function ExportForm({ suite }: { suite: string }) {
  const [replace, setReplace] = useState('')
  const [fields, setFields] = useState('')
  const [keep, setKeep] = useState('')
  return (
    <DialogForm title={`Export ${suite}`} act="Export" send={() => exportSuite(suite, { keep: lines(keep), replace: lines(replace), replaceFields: lines(fields) })} outcome={(report) => <Exported report={report} />}>
      <p>The ZIP file has one file for each case, for your repository. Secrets and detected personal data are replaced by pseudonyms.</p>
      <TextInput label="Also replace" optional rows={2} value={replace} onChange={setReplace} hint="Names and other texts that the detectors miss, one on each line." />
      <TextInput label="Replace the values of these fields" optional rows={2} value={fields} onChange={setFields} hint="Field names such as customer_no, one on each line." />
      <TextInput label="Keep" optional rows={2} value={keep} onChange={setKeep} hint="Values that your agent’s code contains, such as a fixed recipient, one on each line." />
    </DialogForm>
  )
}

function Exported({ report: { cases, pseudonyms, replaced: values, warnings } }: { report: ExportReport }) {
  const replaced = Object.entries(pseudonyms).map(([kind, count]) => `${kind} (${count.toLocaleString('en')})`).join(', ')
  return (
    <>
      <Notice tone="success">The export has {countOf(cases, 'case')}. {replaced ? `These values were replaced: ${replaced}.` : 'No value was replaced.'}</Notice>
      <Notice>
        <p><b>Read the files before you commit them.</b> The export does not find most names, postal addresses, customer numbers or the content of images.</p>
        <ul>{[...new Set(warnings)].map((warning) => <li key={warning}>{warning}</li>)}</ul>
      </Notice>
      {values.length > 0 && (
        <MoreFields title={values.length > MAX_LISTED ? `The first ${MAX_LISTED} replaced values` : 'The replaced values'}>
          <ul>{values.slice(0, MAX_LISTED).map(({ value, pseudonym }) => <li key={pseudonym}>{value} became {pseudonym}</li>)}</ul>
        </MoreFields>
      )}
    </>
  )
}

/** Creates a suite from a folder, or replaces the content of `suite`. */
export function ImportForm({ suite: shown }: { suite?: { name: string } }) {
  const seen = useSeen(shown)
  const suite = seen?.name
  const navigate = useNavigate()
  const id = useId()
  const imported = useRef(new Map<string, Seen>())
  const [folder, setFolder] = useState<File[]>([])
  const [typed, setTyped] = useState<string>()
  const [replace, setReplace] = useState(false)
  const name = suite ?? typed ?? folder[0]?.webkitRelativePath.split('/')[0] ?? ''
  const send = async () => {
    if (folder.length === 0) throw new Error('Choose the folder of an exported suite.')
    const target = parseName('Name', name)
    // A large import that failed halfway has changed the suite, and a second try must be able to replace it.
    return { name: target, warnings: await importSuite(target, folder, replace, imported.current.get(target) ?? seen, (stored) => imported.current.set(target, stored)) }
  }
  return (
    <DialogForm title={suite ? `Import into ${suite}` : 'Import a suite'} act="Import" send={send}
      outcome={(saved) => warningsOf(saved, suite ? undefined : <Link to="/suites/$name" params={{ name: saved.name }}>{saved.name}</Link>)}
      done={(saved) => { if (saved.warnings.length === 0) void navigate({ to: '/suites/$name', params: { name: saved.name } }) }}>
      {suite && <p>The files replace the checks and all cases of this suite.</p>}
      <div>
        <label htmlFor={id}>Folder with suite.json</label>
        <input id={id} type="file" {...{ webkitdirectory: '' }} onChange={({ target }) => setFolder([...target.files ?? []])} />
      </div>
      {suite
        ? <CheckInput checked={replace} onChange={setReplace}>Also replace cases that were saved on this gateway</CheckInput>
        : <TextInput label="Name" value={name} onChange={setTyped} />}
    </DialogForm>
  )
}

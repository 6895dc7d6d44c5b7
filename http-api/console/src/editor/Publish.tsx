import { useMutation, useQuery } from '@tanstack/react-query'
import { useMemo, useState, type ReactNode } from 'react'
import { Heading } from 'react-aria-components'
import { ApiError } from '../api/gateway'
import { isStale } from '../api/save'
import { CancelButton, ModalDialog } from '../forms/dialogs'
import { TextInput } from '../forms/inputs'
import { Button } from '../ui/Button'
import { changes } from '../workflow/changes'
import { describeStep } from '../workflow/describe'
import { put } from '../workflow/edit'
import { merge, merged } from '../workflow/merge'
import { heading } from '../workflow/names'
import { apply } from '../workflow/text'
import { every, read } from '../workflow/tree'
import { source } from './calls'
import { deploy } from './deploy'
import { Diff, ChangeList } from './Diff'
import { isSettings } from '../workflow/check'
import type { Version } from './draft'
import css from './EditorPage.module.css'

function Sheet({ title, close, children }: { title: string; close: () => void; children: ReactNode }) {
  return (
    <ModalDialog size="large" onClose={close}>
      <div className={css.dialog}><Heading slot="title">{title}</Heading>{children}</div>
    </ModalDialog>
  )
}

/** Suggests the next version by incrementing the minor number. */
export function nextVersion(version: string | null): string {
  const [, major = '1', minor = '0'] = /^(\d+)\.(\d+)/.exec(version ?? '') ?? []
  return version === null ? '1.0.0' : `${major}.${Number(minor) + 1}.0`
}

/** Continues the numbers that a file with the version 0.0.0-auto gets, so that the file can still be deployed. */
const nextAutomatic = (version: string | null) => /^0\.0\.\d+$/.test(version ?? '') && `0.0.${Number(version!.slice(4)) + 1}`

interface PublishProps { namespace: string; name: string; base: Version | null; newest: string | null; text: string; underWay: number; close: () => void; published: (version: Version) => void; overtaken: () => Promise<void> }

/** Shows the changes in words and as a diff, and publishes them as a new version. */
export function Publish({ namespace, name, base, newest, text, underWay, close, published, overtaken }: PublishProps) {
  const [version, setVersion] = useState(() => (isSettings(read(text)) && nextAutomatic(newest)) || nextVersion(newest))
  const after = useMemo(() => apply(text, put(read(text), [], ['document', 'version'], version)), [text, version])
  const { mutate, isPending, error } = useMutation({ mutationFn: () => deploy(after, namespace, name, base ? [base.version, newest] : []), onSuccess: () => published({ version, text: after }) })
  const problem = error instanceof ApiError ? error.problem : null
  const faster = problem?.status === 409 || isStale(error)
  return (
    <Sheet title={`Publish version ${version}?`} close={close}>
      <p>New runs will use this version.{underWay > 0 && base && ` The ${underWay === 1 ? 'run' : `${underWay} runs`} in progress ${underWay === 1 ? 'stays' : 'stay'} on the version ${underWay === 1 ? 'it' : 'they'} started with.`}</p>
      <ChangeList changes={base ? changes(base.text, text) : ['New workflow', ...[...every(read(text).main)].map((step) => `${heading(step.name)}: ${describeStep(step)}`)]} />
      <Diff before={base?.text ?? ''} after={after} />
      {error && <p role="alert" className={css.refusal}>{isStale(error) ? 'Somebody else has published a version that your draft does not contain. Merge it first, so that their change is kept.' : faster ? `Another user has already published version ${version}.` : problem ? [problem.detail || problem.title, ...(problem.errors ?? []).map(({ message }) => message)].join(' ') : error.message}</p>}
      <TextInput label="Version" kind="code" value={version} onChange={(text) => setVersion(text.trim())} />
      <footer>
        <CancelButton />
        {faster ? <Button look="main" onPress={() => void overtaken()}>Merge …</Button> : <Button look="main" isDisabled={isPending || version === ''} onPress={() => mutate()}>Publish</Button>}
      </footer>
    </Sheet>
  )
}

interface MergeProps { namespace: string; name: string; base: Version | null; newest: string; text: string; close: () => void; merged: (text: string, by: Version) => void }

/** Merges the draft with a newer published version. The user resolves each conflict. */
export function Merge({ namespace, name, base, newest, text, close, merged: done }: MergeProps) {
  const theirs = useQuery(source(namespace, name, newest)).data
  const pieces = useMemo(() => (theirs === undefined ? [] : merge(base?.text ?? '', text, theirs)), [base, text, theirs])
  const questions = pieces.filter((piece) => 'mine' in piece)
  const [choices, setChoices] = useState<('mine' | 'theirs')[]>([])
  const result = merged(pieces, choices)
  if (theirs === undefined) return <Sheet title={`Merge your draft with version ${newest}`} close={close}><p className="quiet">Loading …</p></Sheet>
  return (
    <Sheet title={`Merge your draft with version ${newest}`} close={close}>
      <p>{questions.length === 0 ? 'There are no conflicts. Both sets of changes are kept.' : questions.length === 1 ? 'There is one conflict. Choose the lines to keep.' : `There are ${questions.length} conflicts. Choose the lines to keep.`}</p>
      {base && <div><p className="quiet">Changes in version {newest}:</p><ChangeList changes={changes(base.text, theirs)} /></div>}
      {questions.length > 0 && (
        <div className={css.questions}>
          {questions.map((piece, i) => (
            <fieldset key={i} className={css.question}>
              <legend>{questions.length === 1 ? 'Conflict' : `Conflict ${i + 1}`}</legend>
              {(['mine', 'theirs'] as const).map((whose) => (
                <label key={whose}>
                  <input type="radio" name={`question-${i}`} checked={(choices[i] ?? 'mine') === whose} onChange={() => setChoices(Object.assign(Array.from({ length: questions.length }, (_, k) => choices[k] ?? 'mine'), { [i]: whose }))} />
                  {whose === 'mine' ? 'Your draft' : `Version ${newest}`}
                  <pre>{piece[whose].join('\n') || '(nothing)'}</pre>
                </label>
              ))}
            </fieldset>
          ))}
        </div>
      )}
      <Diff before={theirs} after={result} />
      <footer><CancelButton /><Button look="main" onPress={() => done(result, { version: newest, text: theirs })}>Merge</Button></footer>
    </Sheet>
  )
}

import { useMutation, useQueryClient } from '@tanstack/react-query'
import { createContext, useContext, useEffect, useState, type Dispatch, type ReactNode, type SetStateAction } from 'react'
import { Dialog, DialogTrigger, Heading, Input, Label, Modal, ModalOverlay, TextField } from 'react-aria-components'
import { ApiError } from '../api/gateway'
import { Button } from '../ui/Button'
import dialog from '../ui/Dialog.module.css'
import { formatFieldError } from '../ui/fieldError'
import { focusEmptyField } from '../ui/focusEmptyField'
import { isAbout, valueAt, withValue, type Draft } from './draft'
import css from './Forms.module.css'

interface FormState {
  draft: Draft
  setDraft: Dispatch<SetStateAction<Draft>>
  errors: { pointer: string; message: string }[]
  /** Tracks the pointers of the visible fields. The form lists the errors of all other fields at its end. */
  setVisible: Dispatch<SetStateAction<string[]>>
}

const FormContext = createContext<FormState | null>(null)

/** Returns the draft of the surrounding form and a function that changes it. */
export function useDraft(): [Draft, FormState['setDraft']] {
  const { draft, setDraft } = useContext(FormContext)!
  return [draft, setDraft]
}

/** Binds a control to the value at a pointer, and returns the gateway's errors about that value. */
export function useField<T>(pointer: string, label: string) {
  const { draft, setDraft, errors, setVisible } = useContext(FormContext)!
  useEffect(() => {
    setVisible((all) => [...all, pointer])
    return () => setVisible((all) => all.filter((other) => other !== pointer))
  }, [pointer, setVisible])
  return {
    value: valueAt(draft, pointer) as T | undefined,
    set: (value: T | undefined) => setDraft((before) => withValue(before, pointer, value)),
    error: errors.filter((error) => isAbout(error, pointer)).map(({ message }) => formatFieldError(label, { pointer: '', message })).join(' '),
  }
}

interface Props<T> {
  /** The kind of resource in words, such as "guardrail". */
  noun: string
  /** The name of the resource to edit. Without it, the dialog asks for the name of a new one. */
  name?: string
  initial: Draft
  /** Fetches the stored definition, so that a save never replaces one that the user has not seen. */
  load: (name: string) => Promise<Draft>
  save: (name: string, draft: Draft) => Promise<T>
  done?: (saved: T, name: string) => void
  look?: 'quiet' | 'plain' | 'main'
  /** Replaces the label of the button, the title and the label of the button that saves. */
  wording?: { button: string; title: string; act?: string }
  /** A second way to save the form. `advise` may return a sentence that recommends it after an error. */
  alternative?: { label: string; save: (name: string, draft: Draft) => Promise<unknown>; advise: (error: Error) => string | undefined } | undefined
  children: ReactNode
}

/** A button that opens the form of a resource. The fields in `children` edit a draft that is saved as a whole. */
export function ResourceDialog<T>(props: Props<T>) {
  const { noun, name, look = name ? 'quiet' : 'main' } = props
  return (
    <DialogTrigger>
      <Button look={look}>{props.wording?.button ?? (name ? 'Edit …' : `New ${noun} …`)}</Button>
      <ModalOverlay className={dialog.overlay!}>
        <Modal>
          <Dialog className={`${dialog.dialog} ${css.wide}`}>{({ close }) => <ResourceForm {...props} close={close} />}</Dialog>
        </Modal>
      </ModalOverlay>
    </DialogTrigger>
  )
}

function ResourceForm<T>({ noun, name, initial, load, save, done, wording, alternative, children, close }: Props<T> & { close: () => void }) {
  const cache = useQueryClient()
  const [original] = useState(initial)
  const [draft, setDraft] = useState(initial)
  const [newName, setNewName] = useState('')
  const [visible, setVisible] = useState<string[]>([])
  const target = name ?? newName.trim()
  const submit = useMutation({
    mutationFn: async (isAlternative: boolean) => {
      const stored = await load(target).catch(nullIfAbsent)
      if (stored && !name) throw new Error(`The ${noun} ${target} already exists. Choose another name.`)
      if (name && JSON.stringify(stored) !== JSON.stringify(original)) {
        throw new Error(`The ${noun} ${name} was changed or deleted after you opened this form. Cancel and open it again.`)
      }
      if (isAlternative) await alternative!.save(target, draft)
      else return { saved: await save(target, draft) }
    },
    onSuccess: (result) => { close(); if (result) done?.(result.saved, target) },
    onSettled: () => void cache.invalidateQueries(),
  })
  const errors = submit.error instanceof ApiError ? (submit.error.problem.errors ?? []) : []
  const elsewhere = errors.filter((error) => !visible.some((pointer) => isAbout(error, pointer)))
  return (
    <form ref={name ? undefined : focusEmptyField} onSubmit={(event) => { event.preventDefault(); if (!submit.isPending) submit.mutate(false) }}>
      <Heading slot="title">{wording?.title ?? (name ? `Edit ${name}` : `New ${noun}`)}</Heading>
      {!name && <TextField value={newName} onChange={setNewName} isRequired><Label>Name</Label><Input /></TextField>}
      <FormContext value={{ draft, setDraft, errors, setVisible }}>{children}</FormContext>
      {submit.error && (
        <div role="alert" className={dialog.fault}>
          <p>{errors.length > 0 ? `The ${noun} was not saved.` : submit.error.message}{errors.length > elsewhere.length && ' Correct the marked fields.'}</p>
          {alternative?.advise(submit.error) && <p>{alternative.advise(submit.error)}</p>}
          {elsewhere.map((error) => <p key={error.pointer + error.message}>{formatFieldError(error.pointer.slice(1), error)}</p>)}
        </div>
      )}
      <div className={dialog.acts}>
        <Button look="quiet" onPress={close}>Cancel</Button>
        {alternative && <Button isDisabled={submit.isPending} onPress={({ target: button }) => { if (button.closest('form')!.reportValidity()) submit.mutate(true) }}>{alternative.label}</Button>}
        <Button type="submit" look="main" isDisabled={target === ''} isPending={submit.isPending}>{wording?.act ?? 'Save'}</Button>
      </div>
    </form>
  )
}

function nullIfAbsent(error: unknown): null {
  if (error instanceof ApiError && error.problem.status === 404) return null
  throw error
}

/** A group of rarely needed fields. It opens when the gateway reports an error. */
export function MoreFields({ title, children }: { title: string; children: ReactNode }) {
  const { errors } = useContext(FormContext)!
  return <details className={css.more} open={errors.length > 0 || undefined}><summary>{title}</summary><div>{children}</div></details>
}

import { useMutation, useQueryClient } from '@tanstack/react-query'
import {
  createContext,
  useContext,
  useEffect,
  useState,
  type Dispatch,
  type ReactNode,
  type SetStateAction,
} from 'react'
import { useSeen, type Seen } from '../api/save'
import { Button } from '../ui/Button'
import { formatFieldError } from '../ui/fieldError'
import { toIdentifier } from '../ui/formValues'
import { DialogButton, fieldErrorsOf, FormLayout, useCloseDialog } from './dialogs'
import { isAbout, valueAt, withValue, type Draft } from './draft'
import { MoreFields, TextInput } from './inputs'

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
    error: errors
      .filter((error) => isAbout(error, pointer))
      .map(({ message }) => formatFieldError(label, { pointer: '', message }))
      .join(' '),
  }
}

interface Props<T> {
  /** The kind of resource in words, such as "guardrail". */
  noun: string
  /** The resource to edit. Without it, the dialog asks for the name of a new one. */
  resource: { name?: string } | undefined
  initial: Draft
  /** Receives the resource as it was when the dialog opened. */
  save: (name: string, draft: Draft, seen: Seen | undefined) => Promise<T>
  done?: (saved: T, name: string) => void
  look?: 'quiet' | 'plain' | 'main'
  /** Replaces the label of the button, the title and the label of the button that saves. */
  wording?: { button: string; title: string; act?: string }
  /** A second way to save the form. `advise` may return a sentence that recommends it after an error. */
  alternative?:
    | {
        label: string
        /** The resource that this way replaces, if it exists. */
        resource: object | undefined
        save: (name: string, draft: Draft, seen: Seen | undefined, replaced: Seen | undefined) => Promise<unknown>
        advise: (error: Error) => string | undefined
      }
    | undefined
  children: ReactNode
}

/** A button that opens the form of a resource. The fields in `children` edit a draft that is saved as a whole. */
export function ResourceDialog<T>(props: Props<T>) {
  const { noun, resource, look = resource ? 'quiet' : 'main' } = props
  return (
    <DialogButton look={look} button={props.wording?.button ?? (resource ? 'Edit …' : `New ${noun} …`)}>
      <ResourceForm {...props} />
    </DialogButton>
  )
}

function ResourceForm<T>({ noun, resource, initial, save, done, wording, alternative, children }: Props<T>) {
  const close = useCloseDialog()
  const cache = useQueryClient()
  const seen = useSeen(resource)
  const replaced = useSeen(alternative?.resource)
  const name = seen?.name
  const [draft, setDraft] = useState(initial)
  const [newName, setNewName] = useState('')
  const [visible, setVisible] = useState<string[]>([])
  const target = name ?? toIdentifier(newName)
  const submit = useMutation({
    mutationFn: async (isAlternative: boolean) => {
      if (isAlternative) await alternative!.save(target, draft, seen, replaced)
      else return { saved: await save(target, draft, seen) }
    },
    onSuccess: (result) => {
      close()
      if (result) done?.(result.saved, target)
    },
    onSettled: () => void cache.invalidateQueries(),
  })
  const errors = fieldErrorsOf(submit.error)
  const elsewhere = errors.filter((error) => !visible.some((pointer) => isAbout(error, pointer)))
  const explain = (failure: Error) =>
    [
      errors.length === 0
        ? failure.message
        : `The ${noun} was not saved.${errors.length > elsewhere.length ? ' Correct the marked fields.' : ''}`,
      alternative?.advise(failure) ?? [],
      elsewhere.map((error) => formatFieldError(error.pointer.slice(1), error)),
    ].flat()
  const otherButton = alternative && (
    <Button
      isDisabled={submit.isPending}
      onPress={({ target: button }) => {
        if (button.closest('form')!.reportValidity()) submit.mutate(true)
      }}
    >
      {alternative.label}
    </Button>
  )
  return (
    <FormLayout
      title={wording?.title ?? (name ? `Edit ${name}` : `New ${noun}`)}
      act={wording?.act}
      ready={target !== ''}
      focusesField={!name}
      otherButton={otherButton}
      errors={submit.error ? explain(submit.error) : []}
      isPending={submit.isPending}
      onSubmit={() => submit.mutate(false)}
    >
      {!name && (
        <TextInput
          label="Name"
          required
          value={newName}
          onChange={setNewName}
          hint={target !== newName.trim() && `Programs call it ${target}.`}
        />
      )}
      <FormContext value={{ draft, setDraft, errors, setVisible }}>{children}</FormContext>
    </FormLayout>
  )
}

/** A group of rarely needed fields. It opens when the gateway reports an error. */
export function BoundMoreFields({ title, children }: { title: string; children: ReactNode }) {
  const { errors } = useContext(FormContext)!
  return (
    <MoreFields title={title} open={errors.length > 0 || undefined}>
      {children}
    </MoreFields>
  )
}

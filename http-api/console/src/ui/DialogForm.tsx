import { useMutation, useQueryClient } from '@tanstack/react-query'
import { useContext, useId, type ReactNode } from 'react'
import { Dialog, DialogTrigger, Heading, Modal, ModalOverlay, OverlayTriggerStateContext } from 'react-aria-components'
import { ApiError } from '../api/gateway'
import { heading } from '../workflow/names'
import { Button } from './Button'
import css from './Dialog.module.css'
import { formatFieldError } from './fieldError'
import { focusEmptyField } from './focusEmptyField'

/** A button that opens a dialog. Its content is mounted on opening, so a form starts from current data and loads its choices only then. */
export function DialogButton({ button, look = 'quiet', children }: { button: string; look?: 'quiet' | 'plain' | 'main'; children: ReactNode }) {
  return (
    <DialogTrigger>
      <Button look={look}>{button}</Button>
      <ModalOverlay className={css.overlay!}>
        <Modal><Dialog className={`${css.dialog} ${css.roomy}`}>{children}</Dialog></Modal>
      </ModalOverlay>
    </DialogTrigger>
  )
}

interface DialogFormProps<T> {
  title: string
  act?: string
  /** Marks an action that ends or deletes something. */
  stop?: boolean
  /** Saves the form. It throws an error whose message tells the user what to correct. */
  send: () => Promise<T>
  done?: ((saved: T) => void) | undefined
  /** Keeps the dialog open after a successful save, and shows this in place of the fields. If it returns nothing, the dialog closes. */
  outcome?: (saved: T) => ReactNode
  /** The labels of the request's fields, where they differ from the field names in the gateway's errors. A list's label names one of its items. */
  labels?: Record<string, string>
  children: ReactNode
}

/** The form inside a `DialogButton`. It closes the dialog after a successful save. */
export function DialogForm<T>({ title, act = 'Save', stop, send, done, outcome, labels = {}, children }: DialogFormProps<T>) {
  const cache = useQueryClient()
  const dialog = useContext(OverlayTriggerStateContext)
  const outcomeId = useId()
  const run = useMutation({
    mutationFn: async () => send(),
    gcTime: 0,
    onSuccess: (saved) => {
      done?.(saved)
      if (!outcome?.(saved)) dialog?.close()
    },
    // A form that sends several requests may have saved some of them before it failed.
    onSettled: () => void cache.invalidateQueries(),
  })
  const shownOutcome = run.isSuccess && outcome?.(run.data)
  if (shownOutcome) {
    return (
      <form onSubmit={(event) => { event.preventDefault(); event.stopPropagation(); dialog?.close() }}>
        <Heading slot="title">{title}</Heading>
        <div id={outcomeId} className={css.outcome}>{shownOutcome}</div>
        {/* The button that had the focus is gone. */}
        {/* oxlint-disable-next-line jsx-a11y/no-autofocus */}
        <div className={css.acts}><Button key="close" type="submit" look="main" aria-describedby={outcomeId} autoFocus>Close</Button></div>
      </form>
    )
  }
  return (
    <form ref={focusEmptyField} noValidate onSubmit={(event) => { event.preventDefault(); event.stopPropagation(); if (!run.isPending) run.mutate() }}>
      <Heading slot="title">{title}</Heading>
      {children}
      {run.error && <div role="alert" className={css.fault}>{describeFailure(run.error, labels).map((line) => <p key={line}>{line}</p>)}</div>}
      <div className={css.acts}>
        <Button look="quiet" onPress={() => dialog?.close()}>Cancel</Button>
        <Button type="submit" look={stop ? 'stop' : 'main'} isPending={run.isPending}>{act}</Button>
      </div>
    </form>
  )
}

function describeFailure(error: Error, labels: Record<string, string>): string[] {
  const fields = error instanceof ApiError ? error.problem.errors ?? [] : []
  if (fields.length === 0) return [error.message]
  return fields.map((fault) => {
    const [, name = '', index = '', field] = fault.pointer.split('/')
    if (labels[name] && /^\d+$/.test(index)) return `${labels[name]} ${Number(index) + 1}: ${field ? formatFieldError(heading(field), { ...fault, pointer: '' }) : fault.message}`
    return formatFieldError(labels[name] ?? heading(name), fault)
  })
}

/** Places fields side by side where there is room. */
export function FieldRow({ children }: { children: ReactNode }) {
  return <div className={css.fieldRow}>{children}</div>
}

/** Hides the fields that most users do not need. */
export function MoreFields({ title, open, children }: { title: string; open?: boolean; children: ReactNode }) {
  return <details className={css.moreFields} open={open}><summary>{title}</summary><div>{children}</div></details>
}

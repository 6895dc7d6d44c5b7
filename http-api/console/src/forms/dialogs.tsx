import { useMutation, useQueryClient } from '@tanstack/react-query'
import {
  createContext,
  useContext,
  useEffect,
  useId,
  useRef,
  useState,
  type ReactNode,
  type SyntheticEvent,
} from 'react'
import { Dialog, DialogTrigger, Heading, Modal, ModalOverlay, OverlayTriggerStateContext } from 'react-aria-components'
import { ApiError } from '../api/gateway'
import { heading } from '../workflow/names'
import { Button } from '../ui/Button'
import { formatFieldError } from '../ui/fieldError'
import { focusEmptyField } from './focusEmptyField'
import css from './Forms.module.css'
import { useUnsavedInput } from './useUnsavedInput'

interface ModalDialogProps {
  size?: 'small' | 'medium' | 'large'
  /** Makes the dialog open for as long as it is rendered. Without it, the surrounding button opens the dialog. */
  onClose?: () => void
  children: ReactNode
}

const DialogContext = createContext({ close: () => {}, cancel: () => {} })

/**
 * The window of every dialog. It keeps the focus inside, and returns it when it closes.
 * It asks before it discards changed fields, and keeps a `footer` in sight.
 */
export function ModalDialog({ size = 'medium', onClose, children }: ModalDialogProps) {
  const trigger = useContext(OverlayTriggerStateContext)
  const { ref, hasChanges } = useUnsavedInput()
  const [isAsking, setAsking] = useState(false)
  const close = () => {
    setAsking(false)
    if (onClose) onClose()
    else trigger?.close()
  }
  const cancel = () => (hasChanges() ? setAsking(true) : close())
  return (
    <ModalOverlay className={css.overlay!} isDismissable isOpen={!!onClose || !!trigger?.isOpen} onOpenChange={cancel}>
      <Modal>
        <Dialog ref={ref} className={css.dialog!} data-size={size}>
          <DialogContext value={{ close, cancel }}>{children}</DialogContext>
        </Dialog>
        {isAsking && <DiscardQuestion keep={() => setAsking(false)} discard={close} />}
      </Modal>
    </ModalOverlay>
  )
}

function DiscardQuestion({ keep, discard }: { keep: () => void; discard: () => void }) {
  return (
    <ModalOverlay className={css.overlay!} isDismissable isOpen onOpenChange={keep}>
      <Modal>
        <Dialog slot={null} role="alertdialog" className={css.dialog!}>
          <div className={css.fields}>
            <Heading slot="title">Discard your changes?</Heading>
            <p>They have not been saved.</p>
          </div>
          <footer>
            <Button look="stop" onPress={discard}>
              Discard
            </Button>
            <Button look="main" onPress={keep}>
              Keep editing
            </Button>
          </footer>
        </Dialog>
      </Modal>
    </ModalOverlay>
  )
}

export interface DialogButtonProps {
  button: string
  look?: 'quiet' | 'plain' | 'main' | 'stop'
}

/** A button that opens a dialog. Its content is mounted on opening, so a form starts from current data. */
export function DialogButton({
  button,
  look = 'quiet',
  ...dialog
}: DialogButtonProps & Omit<ModalDialogProps, 'onClose'>) {
  return (
    <DialogTrigger>
      <Button look={look}>{button}</Button>
      <ModalDialog {...dialog} />
    </DialogTrigger>
  )
}

/** Returns a function that closes the surrounding dialog without a question, as after a save. */
export const useCloseDialog = (): (() => void) => useContext(DialogContext).close

/** The button that closes the surrounding dialog as Escape does. */
export function CancelButton() {
  return (
    <Button look="quiet" onPress={useContext(DialogContext).cancel}>
      Cancel
    </Button>
  )
}

export interface SubmitProps {
  title: string
  /** The label of the button that submits. */
  act?: string
  /** Marks an action that ends or deletes something. */
  stop?: boolean
  /** While this is false, the form cannot be submitted. */
  ready?: boolean
  children?: ReactNode
}

interface FormLayoutProps extends SubmitProps {
  onSubmit: () => void
  isPending: boolean
  /** The sentences that say why the last submission failed. */
  errors: string[]
  focusesField?: boolean
  otherButton?: ReactNode
}

/** The title, fields, errors and buttons of every form in a dialog. */
export function FormLayout(props: FormLayoutProps) {
  const { title, act = 'Save', stop, ready = true, isPending, errors, focusesField = true } = props
  const alert = useRef<HTMLDivElement>(null)
  const hasFailed = errors.length > 0 && !isPending
  // The buttons are always in sight, but the end of a long form is not.
  useEffect(() => {
    if (hasFailed) alert.current?.scrollIntoView({ block: 'nearest' })
  }, [hasFailed])
  const submit = (event: SyntheticEvent) => {
    event.preventDefault()
    // React passes the event on to a form from which this dialog was opened.
    event.stopPropagation()
    if (ready && !isPending) props.onSubmit()
  }
  return (
    <form ref={focusesField ? focusEmptyField : undefined} onSubmit={submit}>
      <div className={css.fields}>
        <Heading slot="title">{title}</Heading>
        {props.children}
        {errors.length > 0 && (
          <div ref={alert} role="alert" className={css.fault}>
            {errors.map((line) => (
              <p key={line}>{line}</p>
            ))}
          </div>
        )}
      </div>
      <footer>
        <CancelButton />
        {props.otherButton}
        <Button type="submit" look={stop ? 'stop' : 'main'} isDisabled={!ready} isPending={isPending}>
          {act}
        </Button>
      </footer>
    </form>
  )
}

/** Returns the gateway's validation errors of a failed request. */
export const fieldErrorsOf = (error: Error | null) => (error instanceof ApiError && error.problem.errors) || []

interface DialogFormProps<T> extends SubmitProps {
  /** Saves the form. It throws an error whose message tells the user what to correct. */
  send: () => Promise<T>
  done?: ((saved: T) => void) | undefined
  /** Keeps the dialog open after a successful save, and shows this in place of the fields. If it returns nothing, the dialog closes. */
  outcome?: (saved: T) => ReactNode
  /** The labels of the request's fields, where they differ from the field names in the gateway's errors. A list's label names one of its items. */
  labels?: Record<string, string>
}

/** The form inside a `DialogButton`. It closes the dialog after a successful save. */
export function DialogForm<T>({ send, done, outcome, labels = {}, ...layout }: DialogFormProps<T>) {
  const cache = useQueryClient()
  const close = useCloseDialog()
  const outcomeId = useId()
  const run = useMutation({
    mutationFn: async () => send(),
    gcTime: 0,
    onSuccess: (saved) => {
      done?.(saved)
      if (!outcome?.(saved)) close()
    },
    // A form that sends several requests may have saved some of them before it failed.
    onSettled: () => void cache.invalidateQueries(),
  })
  const shownOutcome = run.isSuccess && outcome?.(run.data)
  if (shownOutcome) {
    return (
      <form
        data-saved
        onSubmit={(event) => {
          event.preventDefault()
          event.stopPropagation()
          close()
        }}
      >
        <div className={css.fields}>
          <Heading slot="title">{layout.title}</Heading>
          <div id={outcomeId} className={css.outcome}>
            {shownOutcome}
          </div>
        </div>
        {/* The button that had the focus is gone. */}
        <footer>
          {/* oxlint-disable-next-line jsx-a11y/no-autofocus */}
          <Button type="submit" look="main" aria-describedby={outcomeId} autoFocus>
            Close
          </Button>
        </footer>
      </form>
    )
  }
  const errors = run.error ? describeFailure(run.error, labels) : []
  return <FormLayout {...layout} onSubmit={run.mutate} isPending={run.isPending} errors={errors} />
}

function describeFailure(error: Error, labels: Record<string, string>): string[] {
  const fields = fieldErrorsOf(error)
  if (fields.length === 0) return [error.message]
  return fields.map((fault) => {
    const [, name = '', index = '', field] = fault.pointer.split('/')
    if (labels[name] && /^\d+$/.test(index))
      return `${labels[name]} ${Number(index) + 1}: ${field ? formatFieldError(heading(field), { ...fault, pointer: '' }) : fault.message}`
    return formatFieldError(labels[name] ?? heading(name), fault)
  })
}

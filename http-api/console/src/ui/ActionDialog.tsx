import { useState, type ReactNode } from 'react'
import { Dialog, DialogTrigger, Heading, Modal, ModalOverlay } from 'react-aria-components'
import { Button } from './Button'
import dialog from './Dialog.module.css'
import { focusEmptyField } from './focusEmptyField'

interface Act { mutate: (_: void, then: { onSuccess: () => void }) => void; isPending: boolean; error: Error | null; reset: () => void }

/** A button that opens a dialog with a small form and a confirmation. */
export function ActionDialog({ button, title, act, run, ready = true, look = 'quiet', stop, children }: { button: string; title: string; act: string; run: Act; ready?: boolean; look?: 'quiet' | 'plain' | 'main' | 'stop'; stop?: boolean; children?: ReactNode }) {
  // Enter in a field would confirm a dialog that needs no input.
  const [startsReady, setStartsReady] = useState(ready)
  return (
    <DialogTrigger onOpenChange={() => { run.reset(); setStartsReady(ready) }}>
      <Button look={look}>{button}</Button>
      <ModalOverlay className={dialog.overlay!} isDismissable>
        <Modal>
          <Dialog className={dialog.dialog!}>
            {({ close }) => (
              <form ref={startsReady ? undefined : focusEmptyField} onSubmit={(event) => { event.preventDefault(); if (ready) run.mutate(undefined, { onSuccess: close }) }}>
                <Heading slot="title">{title}</Heading>
                {children}
                {run.error && <p role="alert" className={dialog.fault}>{run.error.message}</p>}
                <div className={dialog.acts}>
                  <Button look="quiet" onPress={close}>Cancel</Button>
                  <Button type="submit" look={stop ? 'stop' : 'main'} isDisabled={!ready || run.isPending}>{act}</Button>
                </div>
              </form>
            )}
          </Dialog>
        </Modal>
      </ModalOverlay>
    </DialogTrigger>
  )
}

import { Heading } from 'react-aria-components'
import { ModalDialog } from '../forms/dialogs'
import { Button } from '../ui/Button'
import css from './EditorPage.module.css'

interface Props {
  message: string
  /** Makes the change although it alters a value. It is absent if the change cannot be made. */
  insist?: () => void
  close: () => void
}

/** Explains why a step was not added, moved or deleted. */
export function Refusal({ message, insist, close }: Props) {
  return (
    <ModalDialog size="small" onClose={close}>
      <div className={css.dialog}>
        <Heading slot="title">{insist ? 'This changes what a step reads' : 'This change is not possible'}</Heading>
        <p role="alert">{message}</p>
        <footer>
          <Button look="main" onPress={close}>
            {insist ? 'Cancel' : 'Close'}
          </Button>
          {insist && (
            <Button
              onPress={() => {
                close()
                insist()
              }}
            >
              Change anyway
            </Button>
          )}
        </footer>
      </div>
    </ModalDialog>
  )
}

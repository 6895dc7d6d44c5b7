import { FieldError, TextArea, TextField } from 'react-aria-components'
import { ExactNumber, NUMBER_ADVICE } from '../api/exactJson'
import { Warning } from '../ui/icons'
import { Value } from '../ui/Value'
import { heading } from '../workflow/names'
import css from './ApprovalsPage.module.css'
import { formatArgument, untrustedReason, type Approval, type Arguments } from './decision'

/** The arguments that have a control, the texts that were typed, and the arguments whose texts cannot be read. */
interface Edit {
  names: string[]
  draft: Record<string, string>
  faulty: string[]
  /** The gateway's reason for refusing each value. */
  errors?: Map<string, string>
  write: (draft: Record<string, string>) => void
}

/** A phone shows about this many characters in a row. It matters only where the browser cannot size a field itself. */
const ROW_LENGTH = 32

const countRows = (text: string): number =>
  text.split('\n').reduce((rows, line) => rows + 1 + Math.floor(line.length / ROW_LENGTH), 0)

function advice(value: unknown): string {
  if (typeof value === 'number' || value instanceof ExactNumber) return NUMBER_ADVICE
  return typeof value === 'boolean'
    ? 'Enter yes or no.'
    : `Enter ${Array.isArray(value) ? 'a list' : 'an object'} in JSON.`
}

/** Shows every argument of a held call in full, with a control for each that is being edited. */
export function CallArguments({ approval, values, edit }: { approval: Approval; values: Arguments; edit?: Edit }) {
  return (
    <dl className={css.values}>
      {Object.entries(values).map(([key, value]) => {
        const doubt = untrustedReason(approval, key)
        const text = edit?.draft[key] ?? formatArgument(value)
        const error = edit?.faulty.includes(key) ? advice(value) : edit?.errors?.get(key)
        return (
          <div key={key} data-doubt={doubt !== '' || undefined}>
            <dt>{heading(key)}</dt>
            <dd>
              {edit?.names.includes(key) ? (
                <TextField
                  aria-label={heading(key)}
                  value={text}
                  onChange={(next) => edit.write({ ...edit.draft, [key]: next })}
                  isInvalid={error !== undefined}
                >
                  <TextArea rows={countRows(text)} />
                  <FieldError className={css.invalid!}>
                    <span role="alert">{error}</span>
                  </FieldError>
                </TextField>
              ) : (
                <Value value={value} whole />
              )}
              {doubt && (
                <p className={css.doubt}>
                  <Warning size={15} aria-hidden />
                  {doubt}
                </p>
              )}
            </dd>
          </div>
        )
      })}
    </dl>
  )
}

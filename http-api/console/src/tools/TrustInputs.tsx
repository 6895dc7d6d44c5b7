import { useId } from 'react'
import { CheckInput, SelectInput } from '../forms/inputs'
import { Button } from '../ui/Button'
import css from './Tools.module.css'

const ANSWERS = { untrusted: 'Yes, or I am not sure', trusted: 'No, trust its results' }
const HINT =
  'Outsiders write emails, tickets, reviews and web pages. After an agent has read such a result, its calls may wait for approval.'

/** Asks whether outsiders can write to the results of one tool. */
export function TrustInput({ trusted, onChange }: { trusted: boolean; onChange: (trusted: boolean) => void }) {
  return (
    <SelectInput
      label="Can outsiders write to its results?"
      value={trusted ? 'trusted' : 'untrusted'}
      options={ANSWERS}
      onChange={(answer) => onChange(answer === 'trusted')}
      hint={HINT}
    />
  )
}

interface TrustListProps {
  items: string[]
  trusted: string[]
  onChange: (trusted: string[]) => void
}

/** Asks the same about the tools of a service or server. */
export function TrustList({ items, trusted, onChange }: TrustListProps) {
  const hintId = useId()
  const hasAll = items.every((item) => trusted.includes(item))
  return (
    <fieldset className={css.trust} aria-describedby={hintId}>
      <legend>Can outsiders write to the results of these tools?</legend>
      <p id={hintId} className="quiet">
        {HINT} Trust a tool only if the answer is no.
      </p>
      <div className={css.trustItems}>
        {items.map((item) => (
          <CheckInput
            key={item}
            checked={trusted.includes(item)}
            onChange={(isOn) => onChange(isOn ? [...trusted, item] : trusted.filter((it) => it !== item))}
          >
            Trust {item}
          </CheckInput>
        ))}
      </div>
      {items.length > 1 && (
        <div>
          <Button onPress={() => onChange(hasAll ? [] : items)}>{hasAll ? 'Trust none' : 'Trust all'}</Button>
        </div>
      )}
    </fieldset>
  )
}

import { useState } from 'react'
import { withVisibleCodes } from '../ui/invisible'
import { countOf } from '../ui/quantities'
import type { Field } from './comparison'
import { MarkedText } from './MarkedText'
import css from './Replay.module.css'

export type Side = 'recorded' | 'replayed'

const SHOWN_FIELDS = 12

/** Lists one side's arguments of a call. Changed fields are marked, and are listed however many others there are. */
export function CallFields({ fields, side, unlabelled }: { fields: Field[]; side: Side; /** Does not say of which kind a change is. */ unlabelled?: boolean }) {
  const [whole, setWhole] = useState(false)
  const present = fields.filter((field) => field.change || field[side] !== undefined)
  const shown = present.filter(({ change }, i) => whole || change || i < SHOWN_FIELDS)
  if (present.length === 0) return <p className="quiet">No arguments</p>
  return (
    <div>
      <dl className={css.fields}>
        {shown.map((field) => (
          <div key={field.pointer} data-change={field.change}>
            <dt>{withVisibleCodes(field.name)}</dt>
            <dd><FieldValue field={field} side={side} />{field.change && !unlabelled && <small>{field.change === 'value' ? 'changed' : 'other words'}</small>}</dd>
          </div>
        ))}
      </dl>
      {shown.length < present.length && <button type="button" className={css.link} onClick={() => setWhole(true)}>Show {countOf(present.length - shown.length, 'more field')}</button>}
    </div>
  )
}

function FieldValue({ field, side }: { field: Field; side: Side }) {
  const [own, other] = side === 'recorded' ? [field.recorded, field.replayed] : [field.replayed, field.recorded]
  if (own === undefined) return <i>absent</i>
  // Quotes tell the text "40" from the number 40.
  const needsQuotes = !!field.change && other !== undefined && typeof own !== typeof other
  const format = (value: unknown) => (typeof value === 'string' && value !== '' && !needsQuotes ? value : JSON.stringify(value) ?? '')
  return <MarkedText exact text={format(own)} other={field.change && format(other)} />
}

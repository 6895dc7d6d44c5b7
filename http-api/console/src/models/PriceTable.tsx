import { useId } from 'react'
import { Button } from '../ui/Button'
import { Delete } from '../ui/icons'
import css from './Models.module.css'
import type { PriceRow } from './priceRows'

const COLUMNS = [['model', 'Model'], ['input', 'Input'], ['cachedInput', 'Cached input'], ['output', 'Output']] as const

/** Edits the prices of a provider's models. `models` are offered as suggestions. */
export function PriceTable({ rows, models, onChange }: { rows: PriceRow[]; models: string[]; onChange: (rows: PriceRow[]) => void }) {
  const suggestions = useId()
  const add = () => onChange([...rows, { id: Math.max(0, ...rows.map(({ id }) => id)) + 1, model: '', input: '', cachedInput: '', output: '' }])
  return (
    <div>
      <h3>Prices in US dollars per million tokens</h3>
      <p className="quiet">Common models of openai, anthropic, gemini and mistral have prices already. The model * stands for all models.</p>
      {rows.length > 0 && (
        <table className={css.prices}>
          <thead><tr>{COLUMNS.map(([field, name]) => <th key={field} scope="col">{name}</th>)}<th scope="col"><span className="hidden">Actions</span></th></tr></thead>
          <tbody>
            {rows.map((row, i) => (
              <tr key={row.id}>
                {COLUMNS.map(([field, name]) => (
                  <td key={field} data-name={name}>
                    <input aria-label={`${name} in row ${i + 1}`} value={row[field]} {...(field === 'model' ? { list: suggestions } : { inputMode: 'decimal' })}
                      onChange={(event) => onChange(rows.with(i, { ...row, [field]: event.target.value }))} />
                  </td>
                ))}
                <td><Button look="quiet" icon aria-label={`Remove row ${i + 1}`} onPress={() => onChange(rows.toSpliced(i, 1))}><Delete size={16} /></Button></td>
              </tr>
            ))}
          </tbody>
        </table>
      )}
      <datalist id={suggestions}>{models.map((model) => <option key={model}>{model}</option>)}</datalist>
      <p className={css.add}><Button onPress={add}>Add a price</Button></p>
    </div>
  )
}

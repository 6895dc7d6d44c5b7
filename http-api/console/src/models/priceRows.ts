import type { Schemas } from '../api/gateway'
import { amountText, parseAmount } from '../ui/formValues'

type Prices = NonNullable<Schemas['Provider']['prices']>

/** A row of the price table. `stored` keeps the rates that the table does not show. */
export interface PriceRow { id: number; model: string; input: string; cachedInput: string; output: string; stored?: Prices[string] }

export const toPriceRows = (prices: Prices = {}): PriceRow[] => Object.entries(prices).map(([model, stored], id) => (
  { id, model, input: amountText(stored.input), cachedInput: amountText(stored.cachedInput), output: amountText(stored.output), stored }
))

/** Converts the table to prices. An empty row is ignored, and an incomplete one is an error. */
export function toPrices(rows: PriceRow[]): Prices {
  const prices = new Map<string, Prices[string]>()
  for (const row of rows.filter(({ model, input, cachedInput, output }) => (model + input + cachedInput + output).trim() !== '')) {
    const model = row.model.trim()
    if (model === '') throw new Error('A price has no model. Name the model, or write * for all models.')
    if (prices.has(model)) throw new Error(`${model} has two prices. Remove one of them.`)
    const input = parseAmount(`Input of ${model}`, row.input)
    const output = parseAmount(`Output of ${model}`, row.output)
    if (input === undefined || output === undefined) throw new Error(`${model} needs an input price and an output price. Write 0 if it is free.`)
    prices.set(model, { ...row.stored, input, output, cachedInput: parseAmount(`Cached input of ${model}`, row.cachedInput) })
  }
  return Object.fromEntries(prices)
}

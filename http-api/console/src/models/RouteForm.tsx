import { useState } from 'react'
import type { Schemas } from '../api/gateway'
import { saveResource, useSeen } from '../api/save'
import { DialogForm } from '../forms/dialogs'
import { CheckInput, FieldRow, MoreFields, TextInput } from '../forms/inputs'
import { Button } from '../ui/Button'
import { amountText, definitionOf, parseAmount } from '../ui/formValues'
import { Delete, Up } from '../ui/icons'
import { Picker } from '../ui/Picker'
import { secondsOf } from '../ui/quantities'
import { modelChoices } from './modelCatalog'
import css from './Models.module.css'
import { RouteConditionFields } from './RouteConditionFields'
import { toConditions } from './routeConditions'
import { RouteOptionFields } from './RouteOptionFields'
import { parseRouteName, toOptions } from './routeOptions'
import { moveUp, positions, removeRow, toRows, type RouteRow } from './routeSteps'
import { useModelCatalog } from './useModelCatalog'

type Route = Schemas['ModelRoute']

const secondsText = (iso?: string) => (iso ? amountText(secondsOf(iso)) : '')

function parseSeconds(label: string, text: string): string | undefined {
  const seconds = parseAmount(label, text)
  return seconds === undefined ? undefined : `PT${amountText(seconds)}S`
}

/** Creates or edits a route. Fields that the form does not show are kept. */
export function RouteForm({ route: shown, done }: { route?: Route; done: (saved: unknown) => void }) {
  const route = useSeen(shown)
  const [rows, setRows] = useState(() => toRows(route?.models ?? [{ model: '' }]))
  const [form, setForm] = useState({
    name: route?.name ?? '', description: route?.description ?? '', retries: amountText(route?.retries),
    firstToken: secondsText(route?.firstToken), cache: secondsText(route?.cache), live: route?.live ?? true, metadata: route?.content === 'metadata',
    cacheMarkers: route?.cacheMarkers ?? true, timeout: secondsText(route?.timeout),
  })
  const set = <K extends keyof typeof form>(key: K) => (value: (typeof form)[K]) => setForm({ ...form, [key]: value })

  async function save() {
    const name = parseRouteName(form.name)
    if (rows.some(({ target }) => target.model === '')) throw new Error('Choose a model in every row, or remove the row.')
    const order = positions(rows)
    const body: Route = {
      ...definitionOf(route),
      description: form.description,
      models: rows.map(({ target, weight, conditions, options }, i) => ({
        ...target, ...toOptions(options), order: order[i], weight: parseAmount('Weight', weight, 'whole'), when: toConditions(conditions),
      })),
      retries: parseAmount('Retries', form.retries, 'whole'),
      timeout: parseSeconds('Reply within', form.timeout),
      firstToken: parseSeconds('First token within', form.firstToken),
      cache: parseSeconds('Cache replies for', form.cache),
      live: form.live,
      cacheMarkers: form.cacheMarkers && route?.cacheMarkers === undefined ? undefined : form.cacheMarkers,
      content: form.metadata ? 'metadata' : route?.content && 'keep',
    }
    return saveResource('/v1/model-routes/{name}', { params: { path: { name } }, body }, route)
  }

  return (
    <DialogForm title={route ? `Edit ${route.name}` : 'New route'} send={save} done={done}>
      {!route && <TextInput label="Name" value={form.name} onChange={set('name')} hint="Clients use this name as their model. In a name such as openai/*, the text that * matches replaces the * of each model." />}
      <TextInput label="Description" optional value={form.description} onChange={set('description')} />
      <RouteRows rows={rows} onChange={setRows} />
      <MoreFields title="Retries, timeout, cache and content">
        <FieldRow>
          <TextInput label="Retries" kind="number" placeholder="1" value={form.retries} onChange={set('retries')} hint="Extra rounds over all models" />
          <TextInput label="Reply within" kind="number" value={form.timeout} onChange={set('timeout')} hint="Seconds for each model, without a stream" />
        </FieldRow>
        <FieldRow>
          <TextInput label="First token within" kind="number" value={form.firstToken} onChange={set('firstToken')} hint="Seconds" />
          <TextInput label="Cache replies for" kind="number" value={form.cache} onChange={set('cache')} hint="Seconds" />
        </FieldRow>
        <CheckInput checked={form.live} onChange={set('live')}>Stream text at once. A fallback can then take over only before the first word</CheckInput>
        <CheckInput checked={form.cacheMarkers} onChange={set('cacheMarkers')}>Ask Claude to cache the threads of clients that cannot ask</CheckInput>
        <CheckInput checked={form.metadata} onChange={set('metadata')}>Store only metadata, and no prompts or replies</CheckInput>
      </MoreFields>
    </DialogForm>
  )
}

function RouteRows({ rows, onChange }: { rows: RouteRow[]; onChange: (rows: RouteRow[]) => void }) {
  const choices = modelChoices(useModelCatalog())
  const order = positions(rows)
  const update = (i: number, change: Partial<RouteRow>) => onChange(rows.with(i, { ...rows[i]!, ...change }))
  const add = () => onChange([...rows, { ...toRows([{ model: '' }])[0]!, id: Math.max(...rows.map(({ id }) => id)) + 1 }])
  return (
    <div className={css.rows}>
      {rows.map(({ id, target, shared, weight, conditions, options }, i) => (
        <div key={id} className={css.routeRow}>
          <Picker label={order[i] === 0 ? 'First choice' : `Fallback ${order[i]}`} options={choices} allowCustom value={target.model}
            onChange={(model) => update(i, { target: { ...target, model } })} />
          <Button look="quiet" icon aria-label={`Move row ${i + 1} up`} isDisabled={i === 0} onPress={() => onChange(moveUp(rows, i))}><Up size={16} /></Button>
          <Button look="quiet" icon aria-label={`Remove row ${i + 1}`} isDisabled={rows.length === 1} onPress={() => onChange(removeRow(rows, i))}><Delete size={16} /></Button>
          <div className={css.sharing}>
            {i > 0 && <CheckInput checked={shared} onChange={(checked) => update(i, { shared: checked })}>Share the traffic with the model above</CheckInput>}
            {order.filter((position) => position === order[i]).length > 1 && (
              <TextInput label="Weight" kind="number" value={weight} onChange={(text) => update(i, { weight: text })} />
            )}
          </div>
          <RouteConditionFields draft={conditions} onChange={(changed) => update(i, { conditions: changed })} />
          <RouteOptionFields draft={options} onChange={(changed) => update(i, { options: changed })} />
        </div>
      ))}
      <div><Button onPress={add}>Add a fallback</Button></div>
    </div>
  )
}

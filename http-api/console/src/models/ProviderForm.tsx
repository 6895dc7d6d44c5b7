import { useQuery } from '@tanstack/react-query'
import { useState } from 'react'
import { read, type Schemas } from '../api/gateway'
import { useList } from '../api/lists'
import { useSeen } from '../api/save'
import { DialogForm } from '../forms/dialogs'
import { FieldRow, MoreFields, TextInput } from '../forms/inputs'
import { AccessFields, type Access } from '../tools/AccessFields'
import { definitionOf } from '../ui/formValues'
import { Notice } from '../ui/Notice'
import { MultiPicker, Picker } from '../ui/Picker'
import { methodsOf, toCloudFields, toCloudForm } from './cloudAccess'
import { CloudFields } from './CloudFields'
import { toPriceRows, toPrices } from './priceRows'
import { PriceTable } from './PriceTable'
import { loadKey, saveProvider } from './saveProvider'
import { useModelCatalog } from './useModelCatalog'

type Provider = Schemas['Provider']

const APIS = [
  { value: 'chat', label: 'OpenAI Chat Completions' },
  { value: 'responses', label: 'OpenAI Responses' },
  { value: 'anthropic', label: 'Anthropic Messages' },
  { value: 'gemini', label: 'Gemini generateContent' },
  { value: 'bedrock', label: 'Bedrock Converse' },
  { value: 'ollama', label: 'Ollama' },
]

/** Adds or edits a provider, with its API key and prices. */
export function ProviderForm({ provider: shown, done }: { provider?: Provider; done: (saved: Provider) => void }) {
  const provider = useSeen(shown)
  const [seenKey] = useState(() => loadKey(provider))
  const [form, setForm] = useState({
    kind: provider?.kind ?? 'openai', name: provider?.name ?? '', baseUrl: provider?.baseUrl ?? '', apiKey: '',
    secret: provider?.apiKeySecret ?? '', apis: (provider?.apis ?? []) as string[], prices: toPriceRows(provider?.prices), cloud: toCloudForm(provider),
  })
  const [access, setAccess] = useState<Access>({ authentication: provider?.authentication, tls: provider?.tls })
  const set = <K extends keyof typeof form>(key: K) => (value: (typeof form)[K]) => setForm({ ...form, [key]: value })
  const kinds = useQuery(read('/v1/provider-kinds')).data?.items ?? []
  const kind = kinds.find((each) => each.kind === form.kind)
  const secrets = useList('/v1/secrets', 'admin:secret:read').map(({ name }) => name)
  const name = form.name.trim() || form.kind
  const models = useModelCatalog().offered.filter((model) => model.startsWith(`${name}/`)).map((model) => model.slice(name.length + 1))
  const cloud = form.cloud.method in methodsOf(form.kind) ? form.cloud : { ...form.cloud, method: 'apiKey' as const }
  const usesKey = cloud.method === 'apiKey' && !access.authentication
  const apiKey = usesKey ? form.apiKey.trim() : ''
  const baseUrl = form.baseUrl.trim() || undefined
  const movesKey = usesKey && provider?.apiKeySecret && provider.apiKeySecret === form.secret && apiKey === '' && (baseUrl !== provider.baseUrl || form.kind !== provider.kind)

  async function save() {
    if (!/^[a-z0-9][a-z0-9-]*$/.test(name)) throw new Error(`“Name” may have lowercase letters, digits and hyphens. “${name}” does not fit.`)
    if (usesKey && kind?.requiresKey && !baseUrl && !apiKey && !form.secret) throw new Error(`Paste an API key. ${form.kind} needs one.`)
    const body = {
      ...definitionOf(provider), ...toCloudFields(form.kind, cloud, provider), ...access,
      kind: form.kind, baseUrl, apiKeySecret: (usesKey && form.secret) || undefined, apis: form.apis as Provider['apis'], prices: toPrices(form.prices),
    }
    return saveProvider(name, body, apiKey, provider, await seenKey)
  }

  return (
    <DialogForm title={provider ? `Edit ${provider.name}` : 'Connect a provider'} act="Save and test" send={save} done={done}
      labels={{ baseUrl: 'Address', value: 'API key', apiKeySecret: 'Secret' }}>
      <FieldRow>
        <Picker label="Kind" options={kinds.map((each) => ({ value: each.kind, description: each.defaultBaseUrl }))} value={form.kind}
          onChange={(next) => set('kind')(next || form.kind)} hint="openai fits any server with OpenAI's API." />
        {!provider && <TextInput label="Name" optional placeholder={form.kind} value={form.name} onChange={set('name')} hint={`Models are called as ${name}/MODEL.`} />}
      </FieldRow>
      <TextInput label="Address" optional={!!kind?.defaultBaseUrl || form.kind === 'vertex'} placeholder={kind?.defaultBaseUrl} value={form.baseUrl} onChange={set('baseUrl')} />
      <CloudFields kind={form.kind} form={cloud} secrets={secrets} onChange={set('cloud')} />
      {usesKey && <TextInput label="API key" kind="secret" optional={!kind?.requiresKey || !!baseUrl || !!form.secret} value={form.apiKey} onChange={set('apiKey')}
        hint={form.secret ? `Leave it empty to use the secret ${form.secret}.` : 'It is stored as an encrypted secret and never shown again.'} />}
      {movesKey && <Notice>The stored API key will be sent to the new address.</Notice>}
      <PriceTable rows={form.prices} models={models} onChange={set('prices')} />
      <MoreFields title="Existing secret, APIs and model names">
        {usesKey && <Picker label="Secret" optional options={secrets} value={form.secret} onChange={set('secret')} hint="Holds the key, unless you paste one above." />}
        <MultiPicker label="APIs of the server" optional options={APIS} values={form.apis} onChange={set('apis')} hint="The default is those of the kind. Other requests are translated." />
        <TextInput label="Models behind names" optional kind="code" rows={2} placeholder="chat-prod = gpt-5-mini" value={cloud.models} onChange={(next) => set('cloud')({ ...cloud, models: next })}
          hint="One line for each ARN or deployment. Its model decides the price and the abilities." />
      </MoreFields>
      <AccessFields value={access} onChange={setAccess} />
    </DialogForm>
  )
}

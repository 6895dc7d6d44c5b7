import { useNavigate } from '@tanstack/react-router'
import { useState } from 'react'
import type { Schemas } from '../api/gateway'
import { usePermissions } from '../api/permissions'
import { NEW, saveResource, useSeen, type Seen } from '../api/save'
import { ActionDialog } from '../forms/ActionDialog'
import { DialogForm } from '../forms/dialogs'
import { CheckInput, FieldRow, SelectInput, TextInput } from '../forms/inputs'
import { definitionOf, editable, json, parseName } from '../ui/formValues'
import { FailsWhenInput } from './FailsWhenInput'
import { SecretInput } from './fields'
import type { Risk, Tool } from './toolSources'
import { trustChange } from './trust'
import { TrustInput } from './TrustInputs'
import { withUrlArguments } from './urlArguments'
import { AccessFields, type Access } from './AccessFields'
import { UserAuthenticationFields } from './UserAuthenticationFields'

const METHOD_RISKS: Record<string, Risk> = { GET: 'read', POST: 'write', PUT: 'write', PATCH: 'write', DELETE: 'destructive' }
const METHODS = Object.fromEntries(Object.keys(METHOD_RISKS).map((method) => [method, method]))
export const SCHEMES = { bearer: 'Bearer token', basic: 'Basic authentication', header: 'API key in a header', query: 'API key in the query' }
export const needsKeyName = (scheme: string): boolean => scheme === 'header' || scheme === 'query'

const saveTool = (name: string, body: unknown, seen: Seen | undefined) =>
  saveResource('/v1/tools/{name}', { params: { path: { name } }, body: body as Schemas['ToolDefinition'] }, seen)

/** Creates a tool for one HTTP request. Each placeholder in its URL becomes a required argument. */
export function HttpToolForm() {
  const go = useNavigate()
  const [form, setForm] = useState({ name: '', description: '', method: 'GET', url: '', secret: '', scheme: 'bearer', keyName: '', failsWhen: '' })
  const set = (key: keyof typeof form) => (value: string) => setForm({ ...form, [key]: value })
  const { description, method, url, secret, scheme, keyName } = form
  const [user, setUser] = useState<Schemas['UserAuthentication']>()
  const [access, setAccess] = useState<Access>({})
  const [trusted, setTrusted] = useState(false)
  const maySendSecrets = usePermissions()('admin:tool:write')

  async function save() {
    const name = parseName('Name', form.name)
    const parameters = withUrlArguments({ type: 'object' }, url)
    const credential = secret === '' ? undefined : { secret, scheme, ...(needsKeyName(scheme) && { keyName }) }
    const failsWhen = form.failsWhen.trim() || undefined
    return saveTool(name, { kind: 'http', description, failsWhen, ...trustChange(undefined, trusted), risk: METHOD_RISKS[method], parameters, config: { method, url: url.trim(), credential, ...access, ...(user && { authentication: { user } }) } }, NEW)
  }

  return (
    <DialogForm title="New HTTP tool" send={save} done={({ name }) => void go({ to: '/tools/$name', params: { name } })}>
      <FieldRow>
        <TextInput label="Name" value={form.name} onChange={set('name')} />
        <SelectInput label="Method" value={method} options={METHODS} onChange={set('method')} />
      </FieldRow>
      <TextInput label="Description" value={description} onChange={set('description')} hint="A model reads this to decide when to call the tool." />
      <TextInput label="URL" value={url} onChange={set('url')} placeholder="https://api.example.com/orders/{id}"
        hint="Each {name} becomes an argument. Other arguments go into the query or the JSON body." />
      <TrustInput trusted={trusted} onChange={setTrusted} />
      <FailsWhenInput value={form.failsWhen} onChange={set('failsWhen')} />
      {maySendSecrets && secret === '' && <CheckInput checked={!!user} onChange={(isOn) => setUser(isOn ? { method: 'token' } : undefined)}>Call it under each person’s own account</CheckInput>}
      {user && <UserAuthenticationFields value={user} onChange={setUser} />}
      {maySendSecrets && !user && <SecretInput optional value={secret} onChange={set('secret')} isLogin={scheme === 'basic'} />}
      {secret !== '' && <SelectInput label="Send it as" value={scheme} options={SCHEMES} onChange={set('scheme')} />}
      {secret !== '' && needsKeyName(scheme) && <TextInput label="Header or parameter" value={keyName} onChange={set('keyName')} />}
      {maySendSecrets && <AccessFields hasScheme={!user} value={access} onChange={setAccess} />}
    </DialogForm>
  )
}

const urlOf = ({ config }: Tool): string => (config as { url?: string }).url ?? ''

/** Edits the description and the URL of an HTTP tool. */
export function HttpRequestForm({ tool: shown, done }: { tool: Tool; done: (saved: unknown) => void }) {
  const tool = useSeen(shown)
  const [description, setDescription] = useState(tool.description)
  const [url, setUrl] = useState(urlOf(tool))

  async function save() {
    const parameters = withUrlArguments(tool.parameters, url, urlOf(tool))
    return saveTool(tool.name, { ...definitionOf(tool), description, parameters, config: { ...tool.config, url: url.trim() } }, tool)
  }

  return (
    <DialogForm title={`Edit the request of ${tool.name}`} send={save} done={done}>
      <TextInput label="Description" value={description} onChange={setDescription} hint="A model reads this to decide when to call the tool." />
      <TextInput label="URL" value={url} onChange={setUrl} hint="Each new {name} becomes a required argument. Existing arguments stay." />
    </DialogForm>
  )
}

const EXAMPLE = {
  kind: 'sql', description: 'Looks up an order', risk: 'read', parameters: { type: 'object', properties: { id: { type: 'string' } } },
  taint: { results: 'untrusted' },
  config: { datasource: 'shop', query: 'select * from orders where id = :id' },
}

/** Edits every field of an HTTP, SQL or A2A tool as JSON. */
export function ToolJsonDialog({ tool }: { tool?: Tool }) {
  const definition = { name: 'definition', needed: true, lines: 16, value: editable(tool ?? EXAMPLE) }
  return (
    <ActionDialog button={tool ? 'Edit definition …' : 'Define with JSON …'} title={tool ? `Edit ${tool.name}` : 'New tool'} act="Save"
      fields={tool ? [definition] : [{ name: 'name', needed: true }, definition]}
      resource={tool} send={async (filled, seen) => saveTool(tool?.name ?? filled.name!, json(filled.definition!), seen)} />
  )
}

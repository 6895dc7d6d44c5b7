import { useMutation, useQueryClient, useSuspenseQuery } from '@tanstack/react-query'
import { useNavigate, useParams } from '@tanstack/react-router'
import { useState, type ReactNode } from 'react'
import { Label, TextArea, TextField } from 'react-aria-components'
import { read, type Schemas } from '../api/gateway'
import { saveResource, useSeen } from '../api/save'
import { CheckInput, MoreFields, SelectInput, TextInput } from '../forms/inputs'
import { Button, ButtonLink } from '../ui/Button'
import { parseName } from '../ui/formValues'
import { Notice } from '../ui/Notice'
import { Page } from '../ui/Shell'
import { Card } from '../ui/Table'
import { Failure, SecretInput } from './fields'
import { definitionFrom, draftOf, serverDefinition, type McpDraft, type Pair } from './mcpDraft'
import css from './Tools.module.css'
import { RISKS } from './toolSources'
import { AccessFields, SchemeSecretInput, SHARED_SCHEMES } from './AccessFields'
import { UserAuthenticationFields } from './UserAuthenticationFields'

const TRANSPORTS = { http: 'A URL (Streamable HTTP)', stdio: 'A program on the gateway (stdio)' }
const SCHEMES = { '': 'None', user: 'Each person’s own account', ...SHARED_SCHEMES }

export default function McpServerPage() {
  const { name } = useParams({ strict: false }) as { name?: string }
  return name === undefined ? <ServerForm /> : <StoredServer key={name} name={name} />
}

function StoredServer({ name }: { name: string }) {
  const server = useSuspenseQuery({ ...read('/v1/mcp-servers/{name}', { path: { name } }), gcTime: 0 }).data
  return <ServerForm server={server} />
}

function ServerForm({ server }: { server?: Schemas['McpServer'] }) {
  const seen = useSeen(server)
  const stored = seen && serverDefinition(seen)
  const go = useNavigate()
  const cache = useQueryClient()
  const [draft, setDraft] = useState(() => draftOf(stored))
  const set = <K extends keyof McpDraft>(key: K) => (value: McpDraft[K]) => setDraft((now) => ({ ...now, [key]: value }))
  const needsConnection = !stored && draft.transport === 'http' && draft.scheme === 'user' && draft.user.method !== 'assertion'
  const save = useMutation({
    async mutationFn() {
      const name = parseName('Name', draft.name)
      return saveResource('/v1/mcp-servers/{name}', { params: { path: { name } }, body: definitionFrom(draft, stored) }, seen)
    },
    onSuccess: () => cache.invalidateQueries().then(() => go({ to: needsConnection ? '/connections' : '/tools' })),
  })
  const isHttp = draft.transport === 'http'
  const noun = isHttp ? 'Header' : 'Variable'
  return (
    <Page title={stored ? `Edit ${stored.name}` : 'Add an MCP server'} lead="The server’s tools become tools of the gateway, with its policies, approvals and audit log.">
      <Card title="Server">
        <form className={css.form} onSubmit={(event) => { event.preventDefault(); save.mutate() }}>
          {!stored && <TextInput label="Name" value={draft.name} onChange={set('name')} hint="Use lowercase letters, digits and hyphens. The names of its tools begin with it." />}
          <TextInput label="Description" optional value={draft.description} onChange={set('description')} />
          <SelectInput label="Connect to" value={draft.transport} options={TRANSPORTS} onChange={set('transport')} />
          {isHttp ? (
            <>
              <TextInput label="URL" value={draft.url} onChange={set('url')} placeholder="https://mcp.example.com/mcp" />
              <SelectInput label="Authentication" value={draft.scheme} options={SCHEMES} onChange={set('scheme')} hint="For an API key in a header, add the header below." />
              {draft.scheme === 'user' && <UserAuthenticationFields value={draft.user} onChange={set('user')} />}
              {needsConnection && <p className="quiet">The server’s tools appear once an administrator has connected an account.</p>}
              {draft.scheme !== '' && draft.scheme !== 'user' && <SchemeSecretInput scheme={draft.scheme} value={draft.secret} onChange={set('secret')} />}
              <AccessFields hasScheme={false} value={{ tls: draft.tls }} onChange={({ tls }) => set('tls')(tls)} />
            </>
          ) : (
            <>
              <Notice>The gateway starts a program only if its operator has set <code className={css.prose}>signalbox.agents.tools.mcp.stdio.enabled</code> to true.</Notice>
              <TextInput label="Command" value={draft.command} onChange={set('command')} placeholder="npx" />
              <TextField value={draft.args} onChange={set('args')}><Label>Arguments <span>one per line</span></Label><TextArea rows={3} spellCheck={false} /></TextField>
            </>
          )}
          <Pairs title={`${noun}s from secrets`} noun={noun} add={`Add ${noun.toLowerCase()} from a secret`} pairs={draft.secrets} onChange={set('secrets')}
            input={(value, change) => <SecretInput value={value} onChange={change} />} />
          <MoreFields title="More settings" open={stored && draftOf(stored).values.length > 0}>
            <Pairs title={`Other ${noun.toLowerCase()}s`} noun={noun} add={`Add ${noun.toLowerCase()}`} pairs={draft.values} onChange={set('values')}
              input={(value, change) => <TextInput label="Value" value={value} onChange={change} />} />
            <SelectInput label="Risk of its tools" value={draft.risk} options={RISKS} onChange={set('risk')} />
            <CheckInput checked={draft.trustAnnotations} onChange={set('trustAnnotations')}>Trust the risk that the server declares for each tool instead</CheckInput>
          </MoreFields>
          {!stored && <p className="quiet">Once its tools are listed, you are asked whether outsiders can write to their results. Until then, the results are untrusted.</p>}
          <Failure error={save.error} />
          <div className={css.buttons}>
            <Button type="submit" look="main" isDisabled={save.isPending}>{stored ? 'Save' : 'Add server'}</Button>
            <ButtonLink look="quiet" href="/tools">Cancel</ButtonLink>
          </div>
        </form>
      </Card>
    </Page>
  )
}

interface PairsProps {
  title: string
  noun: string
  add: string
  pairs: Pair[]
  onChange: (pairs: Pair[]) => void
  input: (value: string, change: (value: string) => void) => ReactNode
}

function Pairs({ title, noun, add, pairs, onChange, input }: PairsProps) {
  return (
    <fieldset>
      <legend>{title}</legend>
      {pairs.map(([name, value], index) => (
        <div key={index} className={css.pair}>
          <TextInput label={noun} value={name} onChange={(next) => onChange(pairs.with(index, [next, value]))} />
          {input(value, (next) => onChange(pairs.with(index, [name, next])))}
          <Button look="quiet" aria-label={`Remove ${name}`} onPress={() => onChange(pairs.toSpliced(index, 1))}>Remove</Button>
        </div>
      ))}
      <div><Button onPress={() => onChange([...pairs, ['', '']])}>{add}</Button></div>
    </fieldset>
  )
}

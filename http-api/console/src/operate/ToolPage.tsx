import { useSuspenseQuery } from '@tanstack/react-query'
import { useNavigate, useParams } from '@tanstack/react-router'
import { useState } from 'react'
import { gateway, unwrap, read, type Schemas } from '../api/gateway'
import { editable, FormDialog, json } from '../ui/Form'
import { Page } from '../ui/Shell'
import { Card } from '../ui/Table'
import { Fields, Raw, Value } from '../ui/Value'
import { formatApprovers } from '../workflow/names'
import { RISKS } from './ToolsPage'

export default function ToolPage() {
  const { name } = useParams({ strict: false }) as { name: string }
  const go = useNavigate()
  const path = { path: { name } }
  const tool = useSuspenseQuery(read('/v1/tools/{name}', path)).data
  const [answer, setAnswer] = useState<unknown>()
  const example = JSON.stringify(Object.fromEntries(Object.entries((tool.parameters as { properties?: Record<string, { type?: string }> }).properties ?? {}).map(([key, { type }]) => [key, type === 'integer' || type === 'number' ? 0 : type === 'boolean' ? false : type === 'array' ? [] : type === 'object' ? {} : ''])), null, 2)
  return (
    <Page title={name} lead={tool.description} actions={<>
      {tool.kind !== 'builtin' && <>
        <FormDialog button="Delete …" title={`Delete ${name}?`} act="Delete" stop fields={[]} send={() => unwrap(gateway.DELETE('/v1/tools/{name}', { params: path }))} done={() => void go({ to: '/tools' })} />
        <FormDialog button="Edit …" title={`Edit ${name}`} act="Save" look="plain" fields={[{ name: 'definition', needed: true, lines: 16, value: editable(tool) }]}
          send={async ({ definition }) => unwrap(gateway.PUT('/v1/tools/{name}', { params: path, body: json(definition!) as Schemas['ToolDefinition'] }))} />
      </>}
      <FormDialog button="Call tool …" title={`Call ${name} now?`} act="Call tool" look="main" fields={[{ name: 'arguments', lines: 8, value: example }]} done={setAnswer}
        send={async (filled) => unwrap(gateway.POST('/v1/tools/{name}/call', { params: path, body: { arguments: json(filled.arguments!) as Record<string, never> } }))}>
        <p>This is a real call. Risk level: {RISKS[tool.risk]}.</p>
      </FormDialog>
    </>}>
      {answer !== undefined && <Card title="Result"><Value value={answer} /></Card>}
      <Card title="Overview">
        <Fields value={{ risk: RISKS[tool.risk], approvers: tool.approvers.length ? formatApprovers(tool.approvers) : 'Set by policies', onUnknownOutcome: { idempotent: 'Retry the call', probe: 'Check whether the call took effect', ask: 'Ask a person', fail: 'Fail the call' }[tool.onUnknownOutcome], timeout: tool.timeout, version: tool.version }} />
      </Card>
      <Card title="Parameters"><Raw value={tool.parameters} /></Card>
      <Card title="Configuration"><Raw value={tool.config} /></Card>
    </Page>
  )
}

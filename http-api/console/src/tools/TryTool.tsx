import { useMutation, useQuery } from '@tanstack/react-query'
import { Link } from '@tanstack/react-router'
import { useState } from 'react'
import { gateway, read, unwrap, type Schemas } from '../api/gateway'
import { Button } from '../ui/Button'
import { Notice } from '../ui/Notice'
import { plainWords } from '../ui/plainWords'
import { Card } from '../ui/Table'
import { Raw } from '../ui/Value'
import lists from '../workflows/Lists.module.css'
import { initialValue, shape, type Schema } from '../workflows/schema'
import { SchemaField } from '../workflows/SchemaForm'
import { Failure } from './fields'
import css from './Tools.module.css'
import { RISKS, type Tool } from './toolSources'

const ENDED = ['completed', 'faulted', 'cancelled']

/** Calls a tool with a form for its arguments, and follows a call that waits. */
export function TryTool({ tool }: { tool: Tool }) {
  const schema = tool.parameters as Schema
  const [values, setValues] = useState<unknown>(() => initialValue(schema))
  const call = useMutation({
    mutationFn: (): Promise<Schemas['Pending'] | { result: unknown; run: string }> =>
      unwrap(gateway.POST('/v1/tools/{name}/call', { params: { path: { name: tool.name } }, body: { arguments: (values ?? {}) as never } })),
  })
  return (
    <Card title="Try it" lead={`This is a real call, and policies and approvals apply to it. Its risk is “${RISKS[tool.risk]}”.`}>
      <form className={`${lists.form} ${css.bare}`} onSubmit={(event) => { event.preventDefault(); call.mutate() }}>
        <SchemaField schema={schema} root={schema} label={shape(schema) === 'group' ? '' : 'Arguments'} value={values} change={setValues} />
        <div className={css.buttons}><Button type="submit" look="main" isDisabled={call.isPending}>Call tool</Button></div>
      </form>
      <Failure error={call.error} />
      {call.data && ('waitingFor' in call.data ? <PendingCall pending={call.data} /> : <Result run={call.data.run} result={call.data.result} />)}
    </Card>
  )
}

function Result({ run, result }: { run: string; result: unknown }) {
  return (
    <>
      <Notice tone="success">The call succeeded. <Link to="/runs/$id" params={{ id: run }}>Open its run</Link></Notice>
      <Raw value={result ?? null} />
    </>
  )
}

function PendingCall({ pending: { run: id, approvalId } }: { pending: Schemas['Pending'] }) {
  const run = useQuery({
    ...read('/v1/runs/{id}', { path: { id } }),
    refetchInterval: ({ state }) => !ENDED.includes(state.data?.status ?? '') && 2_000,
  }).data
  const link = <Link to="/runs/$id" params={{ id }}>Open its run</Link>
  if (run?.status === 'completed') return <Result run={id} result={run.output} />
  if (run && ENDED.includes(run.status)) return <Notice tone="failure">The call did not succeed. {plainWords(run.error?.detail ?? '')} {link}</Notice>
  if (run?.waitingFor.some(({ kind }) => kind === 'connection')) return <Notice>The call waits until you <Link to="/connections" target="_blank">connect your account</Link>.</Notice>
  return approvalId
    ? <Notice>The call needs an approval. <Link to="/approvals/$id" params={{ id: approvalId }}>Open the approval</Link></Notice>
    : <Notice>The call has not ended yet. {link}</Notice>
}

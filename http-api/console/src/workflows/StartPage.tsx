import { useMutation, useSuspenseQuery } from '@tanstack/react-query'
import { useNavigate, useParams } from '@tanstack/react-router'
import { useState } from 'react'
import { gateway, unwrap, ApiError, type Schemas } from '../api/gateway'
import { definition } from '../api/reads'
import { versions } from '../editor/calls'
import { Button, ButtonLink } from '../ui/Button'
import { Page } from '../ui/Shell'
import { heading } from '../workflow/names'
import css from './Lists.module.css'
import { initialValue, type Schema } from './schema'
import { Json, SchemaField } from './SchemaForm'

export default function StartPage() {
  const { namespace, name } = useParams({ strict: false }) as { namespace: string; name: string }
  const newest = useSuspenseQuery(versions(namespace, name)).data[0]
  if (!newest) return <Page title={`${heading(name)} cannot start yet`} lead="Publish the workflow first." actions={<ButtonLink look="main" href={`/workflows/${namespace}/${name}`}>Open in the editor</ButtonLink>}>{null}</Page>
  return <Start namespace={namespace} name={name} version={newest.version} />
}

/** Asks for the workflow's input, starts a run and opens it. */
function Start({ namespace, name, version }: { namespace: string; name: string; version: string }) {
  const found = useSuspenseQuery(definition({ namespace, name, version })).data.definition as { document?: { title?: string; summary?: string }; input?: { schema?: { document?: Schema } }; schedule?: { on?: unknown } }
  const schema = found.input?.schema?.document
  const [input, setInput] = useState(() => (schema ? initialValue(schema) : undefined))
  const navigate = useNavigate()
  const { mutate, isPending, error } = useMutation({
    mutationFn: () => unwrap<Schemas['Run']>(gateway.POST('/v1/runs', { body: { workflow: { namespace, name, version }, ...(input !== undefined && { input: input as never }) } })),
    onSuccess: ({ id }) => navigate({ to: `/runs/${id}` }),
  })
  const title = found.document?.title ?? heading(name)
  return (
    <Page title={`Start “${title}”`} lead={found.document?.summary ?? (schema ? 'Enter the input for the run.' : found.schedule?.on ? 'This workflow normally starts when an event arrives. To start it manually, enter a list of events.' : 'This workflow has no input schema. You can leave the input empty.')}>
      <form className={css.form} onSubmit={(event) => { event.preventDefault(); mutate() }}>
        {schema ? <SchemaField schema={schema} root={schema} label="" value={input} needed change={setInput} /> : <Json label="Input" value={input} change={setInput} />}
        {error && <p role="alert" className={css.refusal}>{error instanceof ApiError ? [error.message, ...(error.problem.errors ?? []).map(({ message }) => message)].join(' ') : error.message}</p>}
        <div className={css.tools}><Button type="submit" look="main" isDisabled={isPending}>Start version {version}</Button><ButtonLink look="quiet" href={`/workflows/${namespace}/${name}`}>Cancel</ButtonLink></div>
      </form>
    </Page>
  )
}

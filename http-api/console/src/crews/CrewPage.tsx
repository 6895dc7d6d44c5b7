import { useSuspenseQuery } from '@tanstack/react-query'
import { useNavigate, useParams } from '@tanstack/react-router'
import { lazy, Suspense, useMemo } from 'react'
import { gateway, unwrap, read, type Schemas } from '../api/gateway'
import { workflowYaml } from '../api/reads'
import { Blocks } from '../blocks/Blocks'
import { draftQuery } from '../drafts/api'
import { ButtonLink } from '../ui/Button'
import { DeleteDialog } from '../ui/DeleteDialog'
import { FormDialog } from '../ui/Form'
import { Page } from '../ui/Shell'
import { heading } from '../workflow/names'
import { read as parse } from '../workflow/tree'
import { Builder } from './Builder'
import css from './Crews.module.css'

const DraftCard = lazy(() => import('../drafts/DraftCard'))
const RequiredSuite = lazy(() => import('../drafts/RequiredSuite'))

export default function CrewPage() {
  const { name } = useParams({ strict: false }) as { name?: string }
  return name ? <SavedCrew key={name} name={name} /> : <Page title="New crew" lead="Choose the members, the process and the stop conditions."><Builder /></Page>
}

function SavedCrew({ name }: { name: string }) {
  const crew = useSuspenseQuery(read('/v1/crews/{name}', { path: { name } })).data
  const owner = { kind: 'crew' as const, name }
  const draft = useSuspenseQuery(draftQuery(owner)).data
  const workflow = { namespace: 'crews', name, version: crew.version }
  const text = useSuspenseQuery(workflowYaml(workflow)).data
  const { main } = useMemo(() => parse(text), [text])
  const go = useNavigate()
  const editor = `/workflows/crews/${name}`
  return (
    <Page wide title={heading(name)} lead={crew.description} actions={<>
      <DeleteDialog kind="crew" name={name} done={() => go({ to: '/crews' })} remove={() => unwrap(gateway.DELETE('/v1/crews/{name}', { params: { path: { name } } }))}>
        <p>Its agents are kept.</p>
      </DeleteDialog>
      <ButtonLink look="quiet" href={editor}>Open workflow</ButtonLink>
      <FormDialog button="Start …" look="main" title={`Start ${name}`} act="Start run" fields={[{ name: 'topic', label: 'Topic', needed: true, lines: 3, prose: true }]}
        send={(input) => unwrap(gateway.POST('/v1/runs', { body: { workflow, input: input as never } }))} done={(run) => void go({ to: `/runs/${(run as Schemas['Run']).id}` })} />
    </>}>
      <Suspense><DraftCard owner={owner} /></Suspense>
      <div className={css.pair}>
        <div>
          <Builder kept={crew} draft={draft} />
          <Suspense><RequiredSuite owner={owner} /></Suspense>
        </div>
        <section className={css.blocks} aria-label="Steps">{main && <Blocks list={main} start="Starts with a topic" end="Result" selected={null} select={() => void go({ to: editor })} />}</section>
      </div>
    </Page>
  )
}

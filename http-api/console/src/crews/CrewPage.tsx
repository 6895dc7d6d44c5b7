import { useSuspenseQuery } from '@tanstack/react-query'
import { useNavigate, useParams } from '@tanstack/react-router'
import { lazy, Suspense } from 'react'
import { gateway, unwrap, type Schemas } from '../api/gateway'
import { deleteResource } from '../api/save'
import { draftQuery, liveQuery } from '../drafts/api'
import { ActionDialog } from '../forms/ActionDialog'
import { isUseOnly, ShareButton } from '../teams/Ownership'
import { ButtonLink } from '../ui/Button'
import { DeleteDialog } from '../ui/DeleteDialog'
import { Page } from '../ui/Shell'
import { heading } from '../workflow/names'
import { Builder } from './Builder'

const DraftCard = lazy(() => import('../drafts/DraftCard'))
const RequiredSuite = lazy(() => import('../drafts/RequiredSuite'))

export default function CrewPage() {
  const { name } = useParams({ strict: false }) as { name?: string }
  return name ? <SavedCrew key={name} name={name} /> : <Page title="New crew" lead="Choose the members, the process and the stop conditions."><Builder /></Page>
}

type Crew = Schemas['Crew']

function SavedCrew({ name }: { name: string }) {
  const crew = useSuspenseQuery(liveQuery<Crew>({ kind: 'crew', name })).data
  if (!crew || !isUseOnly(crew)) return <OwnCrew name={name} crew={crew} />
  return <Page title={heading(name)} lead={crew.description} actions={<StartButton crew={crew} />}><p>Another team shares this crew. You can start it, but you cannot read its definition.</p></Page>
}

function StartButton({ crew: { name, version } }: { crew: Crew }) {
  const go = useNavigate()
  const workflow = { namespace: 'crews', name, version }
  return (
    <ActionDialog button="Start …" look="main" title={`Start ${name}`} act="Start run" fields={[{ name: 'topic', label: 'Topic', needed: true, lines: 3, prose: true }]}
      send={(input) => unwrap(gateway.POST('/v1/runs', { body: { workflow, input: input as never } }))} done={(run) => void go({ to: `/runs/${run.id}` })} />
  )
}

function OwnCrew({ name, crew }: { name: string; crew: Crew | null }) {
  const owner = { kind: 'crew' as const, name }
  const draft = useSuspenseQuery(draftQuery(owner)).data
  const go = useNavigate()
  const editor = `/workflows/crews/${name}`
  return (
    <Page title={heading(name)} lead={crew ? crew.description : 'This crew is not live, so it cannot be started.'} actions={crew && <>
      <DeleteDialog kind="crew" name={name} done={() => go({ to: '/crews' })} resource={crew} remove={(seen) => deleteResource('/v1/crews/{name}', { params: { path: { name } } }, seen)}>
        <p>Its agents are kept.</p>
      </DeleteDialog>
      <ShareButton {...owner} ownership={crew.ownership} />
      <ButtonLink look="quiet" href={editor}>Generated workflow</ButtonLink>
      <StartButton crew={crew} />
    </>}>
      <Suspense><DraftCard owner={owner} isNew={!crew} /></Suspense>
      {(crew ?? draft) && <Builder kept={crew ?? undefined} draft={draft} />}
      <div><Suspense><RequiredSuite owner={owner} /></Suspense></div>
    </Page>
  )
}

import { useQuery, useSuspenseQuery } from '@tanstack/react-query'
import { Link } from '@tanstack/react-router'
import { useState } from 'react'
import { useViewer } from '../api/viewer'
import { drafts } from '../editor/draft'
import { describeOwnership, isUseOnly, ShareButton } from '../teams/Ownership'
import { StatusBadge, STATE_LABELS } from '../ui/StatusBadge'
import { ButtonLink } from '../ui/Button'
import { stateOf } from '../ui/runs'
import { Page } from '../ui/Shell'
import { moment } from '../ui/time'
import { heading } from '../workflow/names'
import css from './Lists.module.css'
import { recent, schedules, workflows } from './list'
import { describeSchedule } from './schedule'

/** Lists the workflows with their schedules and recent runs. */
export default function WorkflowsPage() {
  const { data: all } = useSuspenseQuery(workflows)
  const runs = useQuery(recent).data?.items ?? []
  const timed = useQuery(schedules).data?.items ?? []
  const isSeparated = useViewer().separation === 'teams'
  const [begun] = useState(drafts)
  const [sought, setSought] = useState('')
  const fits = ({ namespace, name }: { namespace: string; name: string }) => `${namespace} ${name} ${heading(name)}`.toLowerCase().includes(sought.trim().toLowerCase())
  const fresh = begun.filter(({ isNew }) => isNew).filter(fits)
  const shown = all.filter(fits)
  const of = (one: { namespace: string; name: string }) => ({ workflow }: { workflow: { namespace: string; name: string } }) => workflow.name === one.name && workflow.namespace === one.namespace
  return (
    <Page title={all.length === 0 ? 'No workflows yet' : `${all.length.toLocaleString('en')} ${all.length === 1 ? 'workflow' : 'workflows'}`}
      lead={timed.length > 0 ? <><Link to="/schedules">{timed.length} of them</Link> {timed.length === 1 ? 'starts' : 'start'} on a schedule.</> : 'A workflow defines a sequence of tool calls, agent calls and approvals.'}
      actions={<ButtonLink look="main" href="/workflows/new">New workflow</ButtonLink>}>
      <div className={css.tools}><input type="search" aria-label="Search" placeholder="Name" value={sought} onChange={({ target }) => setSought(target.value)} /></div>
      <div className={css.board}>
        {fresh.map(({ namespace, name }) => (
          <div key={`${namespace}/${name}`} className={css.line}>
            <Link to="/workflows/$namespace/$name" params={{ namespace, name }} className={css.name}><b>{heading(name)}</b><span>{namespace}</span></Link>
            <span className={css.when}>Not published yet</span><span /><span className={css.draft}>Your draft</span>
          </div>
        ))}
        {shown.map((one) => {
          const { namespace, name, version, versions, createdAt, ownership } = one
          const clock = timed.find(of(one))
          return (
            <div key={`${namespace}/${name}`} className={css.line}>
              <Link to={isUseOnly(one) ? '/workflows/$namespace/$name/start' : '/workflows/$namespace/$name'} params={{ namespace, name }} className={css.name}>
                <b>{heading(name)}</b><span>{namespace}, version {version}{versions > 1 && ` of ${versions}`}{createdAt && `, ${moment(createdAt)}`}{ownership?.team && `, team ${describeOwnership(ownership)}`}</span>
              </Link>
              <span className={css.when}>{clock ? <>{describeSchedule(clock)}{clock.nextAt && <span>next {moment(clock.nextAt)}</span>}</> : begun.some((draft) => draft.name === name && draft.namespace === namespace) ? <span className={css.draft}>Your draft</span> : null}</span>
              <span className={css.runs}>
                {runs.filter(of(one)).slice(0, 5).map((run) => <Link key={run.id} to="/runs/$id" params={{ id: run.id }} title={`${STATE_LABELS[stateOf(run)]}, ${moment(run.startedAt)}`}><StatusBadge state={stateOf(run)} small word={false} /></Link>)}
              </span>
              <span className={css.acts}>
                {isSeparated && namespace !== 'crews' && <ShareButton kind="workflow" namespace={namespace} name={name} ownership={ownership} />}
                <ButtonLink href={`/workflows/${namespace}/${name}/start`} aria-label={`Start ${heading(name)}`}>Start …</ButtonLink>
              </span>
            </div>
          )
        })}
        {fresh.length + shown.length === 0 && <p>{sought ? 'No workflows match this name.' : 'Select “New workflow” to create one from a template.'}</p>}
      </div>
    </Page>
  )
}

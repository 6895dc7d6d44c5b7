import { useSuspenseQuery } from '@tanstack/react-query'
import { Link } from '@tanstack/react-router'
import { gateway, unwrap } from '../api/gateway'
import { useViewer } from '../api/viewer'
import { ActionDialog } from '../forms/ActionDialog'
import { formatRequester } from '../pages/decision'
import { ButtonLink } from '../ui/Button'
import { Page } from '../ui/Shell'
import { moment } from '../ui/time'
import { heading } from '../workflow/names'
import css from './Lists.module.css'
import { schedules } from './list'
import { describeSchedule } from './schedule'

/** Lists the scheduled workflows, ordered by their next start. */
export default function SchedulesPage() {
  const { items } = useSuspenseQuery({ ...schedules, refetchInterval: 10_000 }).data
  const due = items.toSorted((a, b) => (a.nextAt ?? '~').localeCompare(b.nextAt ?? '~'))
  const next = due.find(({ pausedAt }) => !pausedAt)
  const viewer = useViewer()
  const mayAdopt = viewer.administrator || viewer.led.length > 0
  return (
    <Page title={next ? `${heading(next.workflow.name)} starts next` : due.length > 0 ? 'All schedules are paused' : 'No scheduled workflows'} lead={due.some(({ pausedAt }) => pausedAt) ? 'A schedule whose person has left stays paused until a lead adopts it.' : next?.nextAt ? `The next run is due ${/^\d\d:/.test(moment(next.nextAt)) ? 'at ' : /^\d/.test(moment(next.nextAt)) ? 'on ' : ''}${moment(next.nextAt)}.` : 'Add a schedule to a workflow to start it automatically.'}
      actions={<ButtonLink href="/workflows">All workflows</ButtonLink>}>
      {due.length > 0 && (
        <div className={css.board}>
          {due.map((one) => {
            const { namespace, name, version } = one.workflow
            return (
              <div key={`${namespace}/${name}/${one.kind}`} className={css.line}>
                <Link to="/workflows/$namespace/$name" params={{ namespace, name }} className={css.name}><b>{heading(name)}</b><span>{namespace}, version {version}{one.runsFor && `, runs for ${formatRequester(one.runsFor)}`}</span></Link>
                <span>{describeSchedule(one)}</span>
                <span className={css.when}>{one.pausedAt ? `paused ${moment(one.pausedAt)}` : one.nextAt ? `next ${moment(one.nextAt)}` : 'after the previous run ends'}</span>
                {one.pausedAt && mayAdopt ? (
                  <ActionDialog button="Adopt …" title={`Adopt the schedule of ${heading(name)}?`} act="Adopt and continue"
                    send={() => unwrap(gateway.POST('/v1/schedules/{namespace}/{name}/adopt', { params: { path: { namespace, name } } }))}>
                    <p>Its runs then count against your allowance, and you cannot approve them. If a start time has passed, one run starts at once.</p>
                  </ActionDialog>
                ) : one.lastRun ? <Link to="/runs/$id" params={{ id: one.lastRun }}>last {one.lastAt ? moment(one.lastAt) : 'run'}</Link> : <span className={css.when}>no runs yet</span>}
              </div>
            )
          })}
        </div>
      )}
    </Page>
  )
}

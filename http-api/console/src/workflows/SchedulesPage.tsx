import { useSuspenseQuery } from '@tanstack/react-query'
import { Link } from '@tanstack/react-router'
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
  const next = due[0]
  return (
    <Page title={next ? `${heading(next.workflow.name)} starts next` : 'No scheduled workflows'} lead={next?.nextAt ? `The next run is due ${/^\d\d:/.test(moment(next.nextAt)) ? 'at ' : /^\d/.test(moment(next.nextAt)) ? 'on ' : ''}${moment(next.nextAt)}.` : 'Add a schedule to a workflow to start it automatically.'}
      actions={<ButtonLink href="/workflows">All workflows</ButtonLink>}>
      {due.length > 0 && (
        <div className={css.board}>
          {due.map((one) => {
            const { namespace, name, version } = one.workflow
            return (
              <div key={`${namespace}/${name}/${one.kind}`} className={css.line}>
                <Link to="/workflows/$namespace/$name" params={{ namespace, name }} className={css.name}><b>{heading(name)}</b><span>{namespace}, version {version}</span></Link>
                <span>{describeSchedule(one)}</span>
                <span className={css.when}>{one.nextAt ? `next ${moment(one.nextAt)}` : 'after the previous run ends'}</span>
                {one.lastRun ? <Link to="/runs/$id" params={{ id: one.lastRun }}>last {one.lastAt ? moment(one.lastAt) : 'run'}</Link> : <span className={css.when}>no runs yet</span>}
              </div>
            )
          })}
        </div>
      )}
    </Page>
  )
}

import { useQuery } from '@tanstack/react-query'
import { Link } from '@tanstack/react-router'
import { gateway, read, unwrap } from '../api/gateway'
import { usePermissions } from '../api/permissions'
import { EvaluationBadge } from '../evaluations/EvaluationBadge'
import { DialogButton } from '../forms/dialogs'
import { usePages } from '../operate/usePages'
import { isUseOnly, linkUnlessShared, ownerColumn } from '../teams/Ownership'
import { Page } from '../ui/Shell'
import { Card, Table } from '../ui/Table'
import { moment } from '../ui/time'
import { RequiredBy } from './RequiredBy'
import { ImportForm } from './SuiteFileForms'
import { SuiteForm } from './SuiteForms'
import css from './Suites.module.css'

export default function SuitesPage() {
  const { rows, ready, more } = usePages(['/v1/suites'], (cursor, signal) => unwrap(gateway.GET('/v1/suites', { params: { query: { cursor, limit: 25 } }, signal })))
  const mayWrite = usePermissions()('suite:write')
  const empty = `No suites yet.${mayWrite ? ' Open a job, a thread or an agent’s session, and select “Save to a suite”.' : ''}`
  return (
    <Page title="Suites" lead="A suite tests a changed agent on its past work. The recordings answer its tool calls, so the tests have no effects." actions={mayWrite && <>
      <DialogButton button="Import …" look="plain"><ImportForm /></DialogButton>
      <DialogButton button="New suite …" look="main"><SuiteForm /></DialogButton>
    </>}>
      <Card title="All suites">
        <Table label="Suites" rows={rows} of={({ name }) => name} more={more} empty={ready ? empty : 'Loading …'} columns={[
          { name: 'Name', wraps: true, show: (suite) => (
            <>{linkUnlessShared(suite, <Link to="/suites/$name" params={{ name: suite.name }}>{suite.name}</Link>)}<p className={css.note}>{suite.description}</p></>
          ) },
          { name: 'Cases', figures: true, show: (suite) => !isUseOnly(suite) && suite.cases.toLocaleString('en') },
          { name: 'Latest evaluation', show: (suite) => !isUseOnly(suite) && <LatestEvaluation suite={suite.name} /> },
          { name: 'Required by', show: (suite) => !isUseOnly(suite) && suite.requiredBy.length > 0 && <RequiredBy users={suite.requiredBy} /> },
          { name: 'Changed', show: (suite) => !isUseOnly(suite) && moment(suite.updatedAt) },
          ownerColumn(),
        ]} />
      </Card>
    </Page>
  )
}

function LatestEvaluation({ suite }: { suite: string }) {
  const { data: page, error } = useQuery({
    ...read('/v1/suites/{name}/evaluations', { path: { name: suite }, query: { limit: 1 } }), refetchInterval: ({ state }) => state.data?.items[0]?.status === 'running' && 5_000,
  })
  const latest = page?.items[0]
  if (!latest) return <span className="quiet">{page ? 'None' : error?.message}</span>
  return <span className={css.latest}><EvaluationBadge evaluation={latest} /><Link to="/evaluations/$id" params={{ id: latest.id }}>{moment(latest.startedAt)}</Link></span>
}

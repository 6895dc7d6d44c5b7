import { useQuery, useSuspenseQuery } from '@tanstack/react-query'
import { Link, useNavigate, useParams } from '@tanstack/react-router'
import { Link as PathLink } from 'react-aria-components'
import { gateway, read, unwrap, type Schemas } from '../api/gateway'
import { useGrants, usePermissions } from '../api/permissions'
import { deleteResource, type Seen } from '../api/save'
import { sessionPath } from '../conversation/urls'
import { cost } from '../conversation/usage'
import { mayReadCase } from '../evaluations/access'
import { EvaluateButton } from '../evaluations/EvaluateForm'
import { EvaluationBadge } from '../evaluations/EvaluationBadge'
import { RateBar } from '../evaluations/RateBar'
import { describeSkipped, describeSubject, describeVariant } from '../evaluations/report'
import { ActionDialog } from '../forms/ActionDialog'
import { DialogButton } from '../forms/dialogs'
import { usePages } from '../operate/usePages'
import { Notice } from '../ui/Notice'
import { countOf } from '../ui/quantities'
import { RefreshError } from '../ui/RefreshError'
import { ShareButton } from '../teams/Ownership'
import { Page } from '../ui/Shell'
import { StatusBadge } from '../ui/StatusBadge'
import { Card, Table, type Column } from '../ui/Table'
import { moment, timestamp } from '../ui/time'
import { useLongList } from '../ui/useLongList'
import { heading } from '../workflow/names'
import { AddCasesForm } from './AddCasesForm'
import { casesQuery } from './casesQuery'
import { describeCheck } from './checks'
import { RequiredBy } from './RequiredBy'
import { ExportForm, ImportForm } from './SuiteFileForms'
import { CaseForm, SuiteForm } from './SuiteForms'
import css from './Suites.module.css'

type SuiteCase = Schemas['SuiteCase']

export default function SuitePage() {
  const { name } = useParams({ strict: false }) as { name: string }
  const suite = useSuspenseQuery(read('/v1/suites/{name}', { path: { name } })).data
  const navigate = useNavigate()
  const may = usePermissions()
  const isRequired = suite.requiredBy.length > 0
  const mayWrite = may('suite:write') && (!isRequired || may('admin:suite:write'))
  const remove = async (seen: Seen) => {
    await deleteResource('/v1/suites/{name}', { params: { path: { name } } }, seen)
    await navigate({ to: '/suites' })
  }
  const lead = (suite.description || isRequired) && <>{suite.description} {isRequired && <>A change of <RequiredBy users={suite.requiredBy} /> must pass this suite.</>}</>
  return (
    <Page title={name} lead={lead} actions={<>
      {mayWrite && <ShareButton kind="suite" name={name} ownership={suite.ownership} />}
      {mayWrite && !isRequired && (
        <ActionDialog button="Delete …" title={`Delete ${name}?`} act="Delete" stop resource={suite} send={(_, seen) => remove(seen)}>
          <p>The suite, its {countOf(suite.cases, 'case')} and its evaluations are deleted permanently.</p>
        </ActionDialog>
      )}
      {mayWrite && <DialogButton button="Import …"><ImportForm suite={suite} /></DialogButton>}
      {may('suite:export') && suite.cases > 0 && <DialogButton button="Export …" look="plain"><ExportForm suite={name} /></DialogButton>}
      {may('suite:evaluate') && suite.cases > 0 && <EvaluateButton suite={suite} />}
    </>}>
      {suite.unusableCases > 0 && (
        <Notice>The suite has {countOf(suite.unusableCases, 'erased or missing case')}. No evaluation of all cases passes until you remove or import them.</Notice>
      )}
      <Card title="Checks" lead="A trial passes if it meets these checks and those of its case."
        actions={mayWrite && <DialogButton button="Edit checks …" look="plain"><SuiteForm suite={suite} /></DialogButton>}>
        {suite.checks.length === 0 && <p>The suite has no checks of its own.</p>}
        <ul className={css.checks}>{suite.checks.map((check, i) => <li key={i}>{check.name && <b>{check.name}: </b>}{describeCheck(check)}</li>)}</ul>
        <p>
          {suite.text === 'review' ? `Texts that differ, including the final answer, are decided by ${suite.judge ? `the judge ${suite.judge} or by ` : ''}a person.` : 'Texts that differ and the final answer are not checked.'}
          {!!suite.exclude?.length && ` Excluded from the comparison: ${suite.exclude.join(', ')}.`}
        </p>
      </Card>
      <Evaluations suite={name} />
      <Cases key={name} suite={suite} mayWrite={mayWrite} />
    </Page>
  )
}

function Evaluations({ suite: name }: { suite: string }) {
  const { rows, ready, more, error } = usePages(['/v1/suites/{name}/evaluations', name], (cursor, signal) =>
    unwrap(gateway.GET('/v1/suites/{name}/evaluations', { params: { path: { name }, query: { cursor, limit: 5 } }, signal })), 5_000)
  return (
    <Card title="Evaluations">
      <RefreshError error={error} />
      <Table label="Evaluations" rows={rows} of={({ id }) => id} more={more} empty={ready || error ? 'The suite has not been evaluated yet.' : 'Loading …'} columns={[
        { name: 'Started', show: ({ id, startedAt }) => <Link to="/evaluations/$id" params={{ id }}>{timestamp(startedAt)}</Link> },
        { name: 'Subject', show: (evaluation) => (
          <>{describeSubject(evaluation.subject).replace(/^./, (letter) => letter.toUpperCase())}<p className="quiet">{describeVariant(evaluation)}</p></>
        ) },
        { name: 'Result', wraps: true, show: (evaluation) => <><EvaluationBadge evaluation={evaluation} /><p className="quiet">{describeSkipped(evaluation)}</p></> },
        { name: 'Pass rate', show: ({ passRate }) => passRate && <RateBar rate={passRate} compact /> },
        { name: 'Cost', figures: true, show: ({ costMicros }) => cost(costMicros) },
      ]} />
    </Card>
  )
}

function Cases({ suite: { name, cases }, mayWrite }: { suite: Schemas['Suite']; mayWrite: boolean }) {
  const grants = useGrants()
  const { data, error } = useQuery(casesQuery(name))
  // Erased and missing cases come first, because they keep every evaluation from passing.
  const all = (data ?? []).toSorted((a, b) => Number(a.status === 'ready') - Number(b.status === 'ready'))
  const { search, rows, more } = useLongList(all, 'Find a case', (saved) => saved.name)
  const none = all.length > 0 ? 'No case matches.' : `The suite has no cases.${mayWrite ? ' Select “Add cases” to save past work.' : ''}`
  const actions: Column<SuiteCase> = { name: 'Actions', acts: true, show: (saved) => (
    <>
      {saved.status === 'ready' && mayReadCase(grants, saved.source.kind) && <DialogButton button="Edit …"><CaseForm suite={name} name={saved.name} /></DialogButton>}
      <ActionDialog button="Remove …" title={`Remove ${saved.name}?`} act="Remove" stop
        resource={saved} send={(_, seen) => deleteResource('/v1/suites/{name}/cases/{case}', { params: { path: { name, case: saved.name } } }, seen)}>
        <p>The case and the runs of its trials are deleted permanently.</p>
      </ActionDialog>
    </>
  ) }
  return (
    <Card title={cases > 0 ? countOf(cases, 'case') : 'Cases'} actions={mayWrite && <DialogButton button="Add cases …" look="plain"><AddCasesForm suite={name} /></DialogButton>}>
      {data && <RefreshError error={error} />}
      {search}
      <Table label="Cases" rows={rows} of={(saved) => saved.name} more={more}
        empty={data ? none : error?.message ?? 'Loading …'} columns={[
          { name: 'Case', wraps: true, show: (saved) => saved.name },
          { name: 'Source', show: (saved) => (saved.status === 'ready' ? <Source source={saved.source} /> : <StatusBadge state="caution" word={heading(saved.status)} small />) },
          { name: 'Model calls', figures: true, show: ({ modelCalls }) => modelCalls },
          { name: 'Tool calls', figures: true, show: ({ toolCalls }) => toolCalls },
          { name: 'Saved', show: ({ createdAt }) => moment(createdAt) },
          ...(mayWrite ? [actions] : []),
        ]} />
    </Card>
  )
}

function Source({ source: { kind, id } }: { source: SuiteCase['source'] }) {
  const [agent = '', ...session] = id.split('/')
  switch (kind) {
    case 'file': return 'Imported file'
    case 'job': return <Link to="/runs" search={{ q: id } as never}>Job</Link>
    case 'run': return <Link to="/runs/$id" params={{ id }}>Run</Link>
    case 'thread': return <Link to="/threads/$id" params={{ id }}>Thread</Link>
    case 'session': return <PathLink href={sessionPath(agent, session.join('/'))}>Session of {agent}</PathLink>
  }
}

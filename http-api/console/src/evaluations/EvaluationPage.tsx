import { useMutation, useQuery, useQueryClient, useSuspenseQuery } from '@tanstack/react-query'
import { Link, useNavigate, useParams } from '@tanstack/react-router'
import { useState } from 'react'
import { gateway, read, unwrap } from '../api/gateway'
import { usePermissions } from '../api/permissions'
import { me } from '../api/reads'
import { cost } from '../conversation/usage'
import { ActionDialog } from '../forms/ActionDialog'
import { Button, ButtonLink } from '../ui/Button'
import { download } from '../ui/download'
import { FocusTarget } from '../ui/FocusTarget'
import { Notice } from '../ui/Notice'
import { RefreshError } from '../ui/RefreshError'
import { dollars } from '../ui/runs'
import { Page } from '../ui/Shell'
import { Card } from '../ui/Table'
import { span, timestamp } from '../ui/time'
import { formatPrincipal } from '../workflow/names'
import { EvaluationBadge } from './EvaluationBadge'
import css from './Evaluations.module.css'
import { Progress } from './Progress'
import { RateChart } from './RateBar'
import { describeCounts, describeSubject, exactPercent, shortDigest, type Evaluation } from './report'
import { Trials } from './Trials'

const SHOWN_CASES = 8
const TITLES = { running: 'is running', cancelled: 'was cancelled', interrupted: 'was interrupted' }

export default function EvaluationPage() {
  const { id } = useParams({ strict: false }) as { id: string }
  const { data: evaluation, error } = useSuspenseQuery({
    ...read('/v1/evaluations/{id}', { path: { id } }), refetchInterval: ({ state }) => state.data?.status === 'running' && 1_000,
  })
  const { suite, subject, model, status, detail, trials, warnings = [] } = evaluation
  const title = status === 'completed' ? describeCounts(trials) : `The evaluation ${TITLES[status]}`
  const used = model === 'live' ? subject.model : model
  const withModel = subject.kind === 'recording' || !used ? '' : `, with ${used === 'recorded' ? 'the recorded replies' : used}`
  // Resuming and cancelling remove their buttons, so the title then takes the focus. Completing must not move it.
  const phase = status === 'completed' ? 'running' : status
  return (
    <Page title={<FocusTarget key={`${id} ${phase}`}>{title}</FocusTarget>} actions={<Actions key={id} evaluation={evaluation} />}
      lead={<>The suite <Link to="/suites/$name" params={{ name: suite }}>{suite}</Link> tests {describeSubject(subject)}{withModel}.{evaluation.allCases === false && ' This evaluation covers only some cases, so it does not count for publishing.'}</>}>
      <RefreshError error={error} />
      {warnings.map((warning) => <Notice key={warning}>{warning}</Notice>)}
      <Card title={<span role="status"><EvaluationBadge evaluation={evaluation} /></span>}>
        {status === 'interrupted' ? <Interruption evaluation={evaluation} /> : detail && (status !== 'completed' || trials.skipped > 0 || evaluation.undecided) && <p>{detail}</p>}
        <Progress label="Trials that have ended" shares={[
          { label: 'passed', count: trials.passed, tone: 'good' }, { label: 'failed', count: trials.failed, tone: 'bad' },
          { label: 'with an error', count: trials.error, tone: 'warning' }, { label: 'skipped', count: trials.skipped, tone: 'neutral' },
          { label: 'undecided', count: trials.undecided ?? 0, tone: 'asks' },
          { label: status === 'interrupted' ? 'interrupted' : 'running', count: trials.running }, { label: 'not started', count: trials.pending },
        ]} />
        <Facts evaluation={evaluation} />
      </Card>
      <PassRates key={id} evaluation={evaluation} />
      <Trials key={`trials ${id}`} evaluation={evaluation} />
    </Page>
  )
}

function Actions({ evaluation: { id, suite, subject, status, passed, startedBy } }: { evaluation: Evaluation }) {
  const cache = useQueryClient()
  const navigate = useNavigate()
  const may = usePermissions()
  const mayEvaluate = may('suite:evaluate')
  const isOwn = useQuery(me).data?.principal === startedBy
  const params = { path: { id } }
  const resume = useMutation({ mutationFn: () => unwrap(gateway.POST('/v1/evaluations/{id}/resume', { params })), onSettled: () => cache.invalidateQueries() })
  const junit = useMutation({
    mutationFn: async () => download(`${suite}-junit.xml`, [await unwrap<string>(gateway.GET('/v1/evaluations/{id}/junit', { params, parseAs: 'text' }))]),
  })
  const remove = async () => {
    await unwrap(gateway.DELETE('/v1/evaluations/{id}', { params }))
    await navigate({ to: '/suites/$name', params: { name: suite } })
    // The browser's Back button would otherwise show the deleted results.
    cache.removeQueries({ queryKey: read('/v1/evaluations/{id}', params).queryKey })
  }
  const hasEnded = status === 'completed' || status === 'cancelled'
  const error = resume.error ?? junit.error
  return (
    <>
      {error && <Notice tone="failure">{error.message}</Notice>}
      {may('suite:write') && hasEnded && (
        <ActionDialog button="Delete …" title="Delete this evaluation?" act="Delete" stop send={remove}>
          <p>Its results are deleted permanently. The suite and the runs of the trials stay.</p>
        </ActionDialog>
      )}
      {mayEvaluate && !hasEnded && (
        <ActionDialog button="Cancel evaluation …" title="Cancel this evaluation?" act="Cancel evaluation" stop send={() => unwrap(gateway.POST('/v1/evaluations/{id}/cancel', { params }))}>
          <p>The results so far are kept, and the remaining trials are skipped. A cancelled evaluation cannot be resumed.</p>
        </ActionDialog>
      )}
      {status !== 'running' && <Button isPending={junit.isPending} onPress={() => junit.mutate()}>Download JUnit XML</Button>}
      {mayEvaluate && isOwn && status === 'interrupted' && subject.kind !== 'external' && <Button look="main" isPending={resume.isPending} onPress={() => resume.mutate()}>Resume</Button>}
      {subject.name && <ButtonLink look={passed && subject.version !== 'live' ? 'main' : 'plain'} href={`/${subject.kind}s/${subject.name}`}>Open the {subject.kind}</ButtonLink>}
      {subject.member && <ButtonLink look={passed ? 'main' : 'plain'} href={`/${subject.member.replace('/', 's/')}`}>Open the member’s draft</ButtonLink>}
    </>
  )
}

/** The page has a button for the request that the gateway's detail names, unless a client runs the trials. */
function Interruption({ evaluation: { id, subject, startedBy, detail = '' } }: { evaluation: Evaluation }) {
  const cause = subject.kind === 'external' ? detail : detail.replace(` Resume it with POST /v1/evaluations/${id}/resume.`, '')
  return <p>{cause} Only {formatPrincipal(startedBy)}, who started it, can resume it.</p>
}

function Facts({ evaluation: { subject, costMicros, budget, budgetPerTrial, minPassRate, repeats, startedBy, startedAt, endedAt } }: { evaluation: Evaluation }) {
  const facts = {
    Cost: `${cost(costMicros)}${budget === undefined || budgetPerTrial ? '' : ` of ${dollars(budget)}`}`,
    ...(budget !== undefined && budgetPerTrial && { 'Budget of a trial': dollars(budget) }),
    'Required pass rate': `${exactPercent(minPassRate)}%`,
    Repeats: repeats,
    ...(subject.version === 'draft' && subject.digest && { Draft: shortDigest(subject.digest) }),
    Started: `${timestamp(startedAt)} by ${formatPrincipal(startedBy)}`,
    ...(endedAt && { Duration: span(Date.parse(endedAt) - Date.parse(startedAt)) }),
  }
  return <dl className={css.facts}>{Object.entries(facts).map(([name, value]) => <div key={name}><dt>{name}</dt><dd>{value}</dd></div>)}</dl>
}

function PassRates({ evaluation: { passRate, minPassRate, cases = [] } }: { evaluation: Evaluation }) {
  const [limit, setLimit] = useState(SHOWN_CASES)
  if (!passRate) return null
  const rows = cases.toSorted((a, b) => (a.passRate?.rate ?? 2) - (b.passRate?.rate ?? 2)).slice(0, limit)
    .map(({ name, passed, trials, passRate: rate }) => ({ key: name, name, count: `${passed} of ${trials}`, rate }))
  return (
    <Card title="Pass rates" lead="The dot is the share of trials that passed, and the band is its 95% interval. The dashed line is the required rate. The weakest cases come first.">
      <RateChart label="Pass rates" rows={[{ key: '', name: <b>All cases</b>, rate: passRate, required: minPassRate }, ...rows]} />
      {cases.length > limit && <Button onPress={() => setLimit(limit * 10)}>Show more cases ({(cases.length - limit).toLocaleString('en')})</Button>}
    </Card>
  )
}

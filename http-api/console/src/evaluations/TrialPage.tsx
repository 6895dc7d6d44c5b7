import { useSuspenseQuery } from '@tanstack/react-query'
import { useParams } from '@tanstack/react-router'
import { gateway, read, unwrap } from '../api/gateway'
import { usePermissions } from '../api/permissions'
import { ComparisonView } from '../replay/ComparisonView'
import { ButtonLink } from '../ui/Button'
import { withVisibleCodes } from '../ui/invisible'
import { Notice } from '../ui/Notice'
import { Findings } from './Trials'

/** Compares one trial of an evaluation with the recording of its case. */
export default function TrialPage() {
  const { id, trial: given } = useParams({ strict: false }) as { id: string; trial: string }
  const may = usePermissions()
  const number = Number(given)
  // The cursor of this list is the number of the trial before the page.
  const listed = useSuspenseQuery(read('/v1/evaluations/{id}/trials', { path: { id }, query: { cursor: String(number - 1), limit: 1 } })).data
  const comparison = useSuspenseQuery(read('/v1/evaluations/{id}/trials/{trial}/comparison', { path: { id, trial: number } })).data
  const trial = listed.items.find((it) => it.number === number)
  return (
    <ComparisonView key={`${id} ${number}`} comparison={comparison} isOpen={trial?.status === 'running'}
      decide={may('suite:write') ? (body) => unwrap(gateway.POST('/v1/evaluations/{id}/trials/{trial}/decisions', { params: { path: { id, trial: number } }, body })) : undefined}
      about={trial && `This is trial ${number}, which replays the case ${trial.case}.`} actions={<>
        {trial?.run && <ButtonLink look="quiet" href={`/runs/${encodeURIComponent(trial.run)}`}>Open the replay’s run</ButtonLink>}
        <ButtonLink href={`/evaluations/${encodeURIComponent(id)}`}>Open the evaluation</ButtonLink>
      </>}>
      {trial && ['failed', 'error'].includes(trial.status) && <Notice tone="failure"><p>The trial did not pass.</p><Findings trial={{ ...trial, warnings: [] }} /></Notice>}
      {trial?.status === 'passed' && trial.undecidedTexts === undefined && comparison.verdict !== 'same' && <Notice>The trial passed, because its suite does not review texts.</Notice>}
      {trial?.status === 'passed' && trial.undecidedTexts === 0 && comparison.texts.length > 0 && <Notice tone="success">The trial passed. Its case keeps these decisions for later evaluations.</Notice>}
      {trial?.warnings?.filter((warning) => !comparison.warnings.some(({ message }) => message === warning)).map((warning) => <Notice key={warning}>{withVisibleCodes(warning)}</Notice>)}
    </ComparisonView>
  )
}

import { useQuery } from '@tanstack/react-query'
import { gateway, read, unwrap } from '../api/gateway'
import { usePermissions } from '../api/permissions'
import { describeSubject } from '../evaluations/report'
import { trialOf } from './runs'

/** Names the run of a trial by its suite and case, or by its compared model. It returns nothing for other runs, and if those cannot be read. */
export function useTrialCaptions(run: string): { title: string; subtitle: string } | undefined {
  const may = usePermissions()
  const { evaluation: id = '', number = 0 } = trialOf(run) ?? {}
  const params = { path: { id } }
  // The run's ID does not say which of the two it belongs to.
  const source = useQuery({
    queryKey: ['trial-source', id], enabled: id !== '' && (may('suite:read') || may('thread:read')), staleTime: Infinity, retry: false,
    queryFn: () => unwrap(gateway.GET('/v1/evaluations/{id}', { params })).then(
      ({ suite, subject }) => ({ suite, subtitle: `Evaluation of ${describeSubject(subject)}` }),
      () => unwrap(gateway.GET('/v1/model-comparisons/{id}', { params })).then(({ model, thread }) => ({ model, subtitle: `Thread ${thread.slice(0, 8)}` }))),
  }).data
  const trial = useQuery({
    ...read('/v1/evaluations/{id}/trials', { ...params, query: { cursor: String(number - 1), limit: 1 } }), enabled: !!source && 'suite' in source, staleTime: Infinity, retry: false,
  }).data?.items[0]
  if (!source) return undefined
  if ('model' in source) return { title: `Model comparison: ${source.model}`, subtitle: source.subtitle }
  return { title: `${source.suite}: ${trial ? `${trial.case}${trial.repeat > 1 ? `, repeat ${trial.repeat}` : ''}` : `trial ${number}`}`, subtitle: source.subtitle }
}

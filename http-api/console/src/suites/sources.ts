import type { paths } from '../api/schema'

type Request = paths['/v1/suites/{name}/cases']['post']['requestBody']['content']['application/json']

export type CaseSearch = Omit<NonNullable<Request['search']>, 'limit'>
export type CaseSources = Omit<Request, 'search'> & { search?: CaseSearch }

/** Translates the filters of the list of runs. It returns nothing if they select runs that a search for cases cannot find. */
export function caseSearchOf({ namespace, workflow, waitingFor, q, label, status, from, to }: Partial<Record<string, string>>): CaseSearch | undefined {
  const crew = namespace === 'crews' ? workflow : undefined
  const findsJobs = (namespace ?? 'signalbox') === 'signalbox' && (workflow ?? 'job') === 'job'
  return !waitingFor && (crew || findsJobs) ? { crew, q, label, status, from, to } : undefined
}

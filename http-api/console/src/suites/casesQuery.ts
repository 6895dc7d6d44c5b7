import { queryOptions } from '@tanstack/react-query'
import type { Schemas } from '../api/gateway'
import { fetchAll } from '../api/lists'

/** The query for all cases of a suite, of which there are at most 2,000. */
export const casesQuery = (suite: string) => queryOptions({
  queryKey: ['/v1/suites/{name}/cases', suite, 'whole'],
  queryFn: ({ signal }) => fetchAll<Schemas['SuiteCase']>(`/v1/suites/${encodeURIComponent(suite)}/cases`, { limit: 500 }, signal),
})

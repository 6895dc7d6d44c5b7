import { QueryClient } from '@tanstack/react-query'
import { Refusal } from './gateway'

/** Network errors and 502, 503 and 504 responses are transient. Other errors are not retried. */
const passing = (error: unknown) => !(error instanceof Refusal) || [502, 503, 504].includes(error.problem.status)

export const queries = new QueryClient({
  defaultOptions: {
    queries: { staleTime: 2_000, retry: (count, error) => passing(error) && count < 8, retryDelay: (count) => Math.min(500 * 2 ** count, 5_000) },
  },
})

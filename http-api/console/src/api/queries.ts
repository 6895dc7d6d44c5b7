import { QueryClient } from '@tanstack/react-query'
import { ApiError } from './gateway'

/** Network errors and 502, 503 and 504 responses are transient. Other errors are not retried. */
const isTransient = (error: unknown) => !(error instanceof ApiError) || [502, 503, 504].includes(error.problem.status)

export const queries = new QueryClient({
  defaultOptions: {
    queries: { staleTime: 2_000, retry: (count, error) => isTransient(error) && count < 8, retryDelay: (count) => Math.min(500 * 2 ** count, 5_000) },
  },
})

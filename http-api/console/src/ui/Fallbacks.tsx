import { useQueryErrorResetBoundary } from '@tanstack/react-query'
import { ApiError } from '../api/gateway'
import { Button, ButtonLink } from './Button'
import { Page } from './Shell'

/** Replaces a page that failed to load with the error and a retry button. */
export function ErrorPage({ error, reset }: { error: unknown; reset: () => void }) {
  const { reset: forget } = useQueryErrorResetBoundary()
  const { title, lead, isPermanent } = describeError(error)
  return (
    <Page title={title} lead={lead} actions={<>{!isPermanent && <Button look="main" onPress={() => { forget(); reset() }}>Try again</Button>}<ButtonLink href="/">Home</ButtonLink></>}>
      {null}
    </Page>
  )
}

function describeError(error: unknown): { title: string; lead: string; isPermanent?: boolean } {
  if (!(error instanceof ApiError)) return error instanceof TypeError && /fetch|network|load/i.test(error.message)
    ? { title: 'The gateway is not responding', lead: 'It may be restarting. Try again in a moment.' }
    : { title: 'This page failed to load', lead: error instanceof Error ? error.message : String(error) }
  const { status, title, detail, code } = error.problem
  if (code === 'content_erased' || code === 'suite_case_unusable') return { title: code === 'content_erased' ? 'Erased' : 'Erased or missing case', lead: detail, isPermanent: true }
  if (status === 403) return { title: 'Access denied', lead: detail }
  if (status === 404) return { title: 'Not found', lead: detail || 'The resource may have been deleted, or you may not have access to it.' }
  return { title: title, lead: detail }
}

export function NotFoundPage() {
  return <Page title="Page not found" actions={<ButtonLink look="main" href="/">Home</ButtonLink>}>{null}</Page>
}

export function LoadingPage() {
  return <Page><div className="quiet" role="status"><h1 style={{ font: 'inherit' }}>Loading …</h1></div></Page>
}

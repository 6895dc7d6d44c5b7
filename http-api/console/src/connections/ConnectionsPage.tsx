import { useSuspenseQuery } from '@tanstack/react-query'
import { Suspense, useEffect } from 'react'
import { gateway, read, unwrap } from '../api/gateway'
import { PREFIX } from '../api/prefix'
import { useViewer } from '../api/viewer'
import { ActionDialog } from '../forms/ActionDialog'
import { DialogButton } from '../forms/dialogs'
import { name } from '../pages/decision'
import { ExternalLink } from '../ui/Button'
import { Notice } from '../ui/Notice'
import { Page } from '../ui/Shell'
import { StatusBadge } from '../ui/StatusBadge'
import { Card } from '../ui/Table'
import { timestamp } from '../ui/time'
import { joinWords } from '../workflow/names'
import { ConnectButton, needsConsent, type Connection } from './ConnectButton'
import { describeWaitingRuns, parseContinuation } from './consent'
import { LoanForm, LoanTable } from './Loans'
import { WaitingRuns } from './WaitingRuns'

const BADGES = {
  missing: { state: 'ahead', word: 'Not connected' },
  connected: { state: 'done', word: 'Connected' },
  expired: { state: 'caution', word: 'Expired' },
  rejected: { state: 'caution', word: 'Rejected' },
} as const

export default function ConnectionsPage() {
  const connections = useSuspenseQuery(read('/v1/me/connections')).data.items
  const search = new URLSearchParams(location.search)
  const continuation = parseContinuation(search.get('continue'))
  if (continuation) return <Continuation {...continuation} connection={connections.find(({ server }) => server === continuation.server)} />
  const named = connections.find(({ server }) => server === (search.get('connect') ?? search.get('connected')))
  return (
    <Page title="Your connections" lead="Your clients, workflows and agents call these services under your own account.">
      {named && !needsConsent(named) ? <Notice tone="success">You have connected {named.server}. Calls that waited for it continue by themselves.</Notice> : <WaitingRuns />}
      {connections.length === 0 && <p className="quiet">No service asks for your own account. An administrator chooses that under “Authentication” when adding a server.</p>}
      {connections.toSorted((a, b) => Number(b === named) - Number(a === named)).map((each) => <ConnectionCard key={each.server} connection={each} />)}
    </Page>
  )
}

/** Repeats a request from this site, so that it has the session's cookie. Only the viewer's own click starts a consent. */
function Continuation({ path, server, connection }: { path: string; server?: string; connection: Connection | undefined }) {
  const { principal } = useViewer()
  useEffect(() => {
    if (!server) location.replace(PREFIX + path)
  }, [path, server])
  return (
    <Page title={server ? `Connect ${server}` : 'Finishing the connection …'} lead={`You are signed in as ${name(principal)}. Your clients, workflows and agents will use the account that you connect.`}>
      {server && <><WaitingRuns />{connection && <WaitingCalls connection={connection} />}<div><ExternalLink look="main" href={PREFIX + path}>Continue</ExternalLink></div></>}
    </Page>
  )
}

/** Also counts the runs of borrowers, which the lender may not be allowed to see. */
function WaitingCalls({ connection }: { connection: Connection }) {
  const { server, state, waitingRuns = 0 } = connection
  return waitingRuns > 0 && needsConsent(connection) && (
    <Notice>
      {describeWaitingRuns(server, waitingRuns)}
      {state !== 'missing' && ' This includes agents to which you have lent the connection. End a loan first if its calls must not use your account.'}
    </Notice>
  )
}

function ConnectionCard({ connection }: { connection: Connection }) {
  const { isPerson } = useViewer()
  const { server, state, rejected, renewalError, account, scopes = [], missingScopes = [], lastUsedAt } = connection
  const exists = state !== 'missing'
  const actions = (
    <>
      <ConnectButton connection={connection} />
      {exists && isPerson && <DialogButton button="Lend …"><LoanForm server={server} /></DialogButton>}
      {exists && (
        <ActionDialog button="Disconnect …" title={`Disconnect ${server}?`} act="Disconnect" stop
          send={() => unwrap(gateway.DELETE('/v1/me/connections/{server}', { params: { path: { server } } }))}>
          <p>The gateway destroys your token, and your loans of this connection end. Later calls wait until you connect again.</p>
        </ActionDialog>
      )}
    </>
  )
  return (
    <Card title={server} lead={<StatusBadge {...BADGES[rejected ? 'rejected' : state]} small />} actions={actions}>
      {exists && <p>Calls use <b>{account}</b>{scopes.length > 0 && `, with access to ${joinWords(scopes)}`}. {lastUsedAt ? `Last use: ${timestamp(lastUsedAt)}.` : 'It has not been used yet.'}</p>}
      {rejected && <Notice>The service rejected your token in the latest call. {connection.method === 'token' ? 'Check that it is correct and still valid, and replace it.' : 'Connect again.'}</Notice>}
      {renewalError && <Notice>The gateway could not renew your token. Connect again, and tell an administrator if this returns. {renewalError}</Notice>}
      <WaitingCalls connection={connection} />
      {missingScopes.length > 0 && <Notice>A tool also needs access to {joinWords(missingScopes)}. Connect again to grant it.</Notice>}
      {exists && <Suspense><LoanTable server={server} /></Suspense>}
    </Card>
  )
}

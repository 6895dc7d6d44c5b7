import type { ComponentType, CSSProperties, ReactElement, ReactNode } from 'react'
import type { SteeredValue, Wait } from './chat-client.js'

export interface ActionProps {
  tool: string
  arguments: unknown
  isDone: boolean
  /** The reason why the call has failed, or has no known outcome. */
  error?: string
  /** It is present while the call waits for the user's confirmation. */
  confirm?: (confirmed: boolean) => void
  /** What the user should check before confirming. */
  steered?: SteeredValue[]
}

export interface WaitProps {
  wait: Wait
  withdraw: () => void
}

export interface FailureProps {
  message: string
}

/** The components that show a tool call, a wait and an error. */
export interface Cards {
  Action: ComponentType<ActionProps>
  Wait: ComponentType<WaitProps>
  Failure: ComponentType<FailureProps>
}

const LINE = '1px solid color-mix(in srgb, currentColor 25%, transparent)'
const CARD: CSSProperties = { display: 'grid', gap: 4, margin: '8px 0', padding: '8px 12px', border: LINE, borderRadius: 8, fontSize: '0.9em', overflowWrap: 'anywhere' }
export const ROW: CSSProperties = { display: 'flex', flexWrap: 'wrap', gap: 8 }
export const CONTROL: CSSProperties = { padding: '4px 12px', border: LINE, borderRadius: 6, background: 'none', color: 'inherit', font: 'inherit' }

/** While a call waits, the card of the wait takes the place of its own. */
export const holds = (wait: unknown, toolCallId: string): boolean => (wait as Wait).open && (wait as Wait).toolCallId === toolCallId

/** Names a chat by the time of its last activity. */
export const titleOf = (lastAt: string): string => new Date(lastAt).toLocaleString([], { dateStyle: 'medium', timeStyle: 'short' })

/** Names a call by its tool and its arguments, which tell two calls of one tool apart. */
function describe(tool: string, values: unknown): string {
  const fields = Object.entries(values ?? {}).map(([name, value]) => `${name}: ${typeof value === 'string' ? value : JSON.stringify(value)}`)
  return (tool || 'Request') + (fields.length > 0 ? ` (${fields.join(', ')})` : '')
}

function Card({ kind, title, state, children }: { kind: string; title: string; state: string; children?: ReactNode }): ReactElement {
  return (
    <div className={`signalbox-${kind}`} role="group" aria-label={title} style={CARD}>
      <strong>{title}</strong>
      <span style={{ whiteSpace: 'pre-line' }}>{state}</span>
      {children && <div style={ROW}>{children}</div>}
    </div>
  )
}

function ActionCard({ tool, arguments: values, isDone, error, confirm, steered = [] }: ActionProps): ReactElement {
  const checks = steered.map(({ value, why, sources }) => `Check ${value || 'this request'}: ${why}.${sources.length > 0 ? ` Source: ${sources.join(', ')}.` : ''}`)
  const state = confirm ? [...checks.map((it) => it.replace(/\s+/g, ' ')), 'Do you confirm this request?'].join('\n') : error ?? (isDone ? 'Done.' : 'Not finished yet.')
  return (
    <Card kind="action" title={describe(tool, values)} state={state}>
      {confirm && (
        <>
          <button type="button" style={CONTROL} onClick={() => confirm(true)}>Confirm</button>
          <button type="button" style={CONTROL} onClick={() => confirm(false)}>Decline</button>
        </>
      )}
    </Card>
  )
}

function WaitCard({ wait, withdraw }: WaitProps): ReactElement | null {
  if (!wait.open) return null
  const reason = wait.for === 'approval' ? 'Waiting for approval.' : 'On hold.'
  return (
    <Card kind="wait" title={describe(wait.tool, wait.arguments)} state={wait.sent ? 'This request was sent, and its outcome is being checked.' : reason}>
      {!wait.sent && <button type="button" style={CONTROL} onClick={withdraw}>Withdraw</button>}
    </Card>
  )
}

function FailureCard({ message }: FailureProps): ReactElement {
  return <div className="signalbox-failure" role="alert" style={{ ...CARD, borderColor: '#d33' }}>{message}</div>
}

export const PLAIN_CARDS: Cards = { Action: ActionCard, Wait: WaitCard, Failure: FailureCard }

import { useQuery } from '@tanstack/react-query'
import { useState, type ReactNode } from 'react'
import { Link } from 'react-aria-components'
import { read } from '../api/gateway'
import { FindReaders } from '../incidents/FindReaders'
import { ExactArguments } from '../ui/ExactText'
import { Down } from '../ui/icons'
import { withVisibleCodes } from '../ui/invisible'
import { plainWords } from '../ui/plainWords'
import { StatusBadge, type State } from '../ui/StatusBadge'
import { Value } from '../ui/Value'
import { brief } from '../workflow/sample'
import { summarizeCommand } from './command'
import css from './ConversationView.module.css'
import { LocalCallDetails, LocalCallSummary } from './LocalCallDetails'
import { Markdown, MessageImage, PlainText } from './Markdown'
import { MessageFile } from './MessageFile'
import type { Outcome, Part, ToolCall } from './model'
import { count } from './usage'

const SHORT_LENGTH = 2_000
const SHORT_LINES = 40

const OUTCOMES: Record<Outcome, { state: State; label: string; explanation?: string }> = {
  succeeded: { state: 'done', label: 'Succeeded' },
  failed: { state: 'failed', label: 'Failed' },
  rejected: { state: 'failed', label: 'Rejected' },
  expired: { state: 'failed', label: 'Approval expired' },
  denied: { state: 'failed', label: 'Denied' },
  withdrawn: { state: 'skipped', label: 'Withdrawn' },
  declined: { state: 'skipped', label: 'Declined by the user' },
  unknown: { state: 'unknown', label: 'Outcome unknown', explanation: 'The call may or may not have taken effect.' },
  approval: { state: 'asks', label: 'Waiting for approval' },
  confirmation: { state: 'asks', label: 'Waiting for confirmation' },
  held: { state: 'waits', label: 'Waiting' },
  running: { state: 'running', label: 'In progress' },
  reported: { state: 'skipped', label: 'Reported by the client', explanation: 'This is the result that the client gave the model. The gateway has not verified it.' },
  reportedError: { state: 'caution', label: 'Error reported by the client', explanation: 'This is the error that the client gave the model. The gateway has not verified it.' },
  requested: { state: 'ahead', label: 'No result recorded', explanation: 'The model asked for this call. The gateway has seen no result.' },
}

/** Renders the content of a message. Without `formatted`, text is not parsed as Markdown yet. With `plain`, it never is. */
export function Parts({ parts, formatted, plain }: { parts: Part[]; formatted: boolean; plain?: boolean }) {
  return <>{parts.map((part, i) => <PartView key={i} part={part} formatted={formatted && !(plain && part.type === 'text')} />)}</>
}

function PartView({ part, formatted }: { part: Part; formatted: boolean }): ReactNode {
  switch (part.type) {
    case 'text': return <Text text={part.text} formatted={formatted} />
    case 'reasoning': return <Disclosure summary="Reasoning"><Text text={part.text} formatted /></Disclosure>
    case 'context': return <Disclosure summary={`Context from the client (${part.tags.join(', ')})`}><Text text={part.text} formatted={false} /></Disclosure>
    case 'error': return <div className={css.error}><Text text={part.text} formatted={false} />{formatted && part.run && <RunError id={part.run} />}</div>
    case 'note': return <p className="quiet">{part.text}</p>
    case 'image': return <div><MessageImage url={part.url} /></div>
    case 'file': return <MessageFile label={part.label} file={part.file} />
    case 'data': return part.label ? <Disclosure summary={part.label}><Value value={part.value} /></Disclosure> : <div><Value value={part.value} /></div>
    case 'tool': return <ToolCallView call={part} />
  }
}

/** The call log has no error messages, because they may quote the request. The run has them. */
function RunError({ id }: { id: string }) {
  const detail = useQuery({ ...read('/v1/runs/{id}', { path: { id } }), retry: false }).data?.error?.detail
  return detail ? <Text text={`Its run ended with this error: ${plainWords(detail)}`} formatted={false} /> : null
}

function Text({ text, formatted }: { text: string; formatted: boolean }) {
  const [whole, setWhole] = useState(false)
  const short = text.slice(0, SHORT_LENGTH).split('\n', SHORT_LINES).join('\n')
  const isLong = text.length > short.length + 200
  const shown = isLong && !whole ? `${short} …` : text
  return (
    <div>
      {formatted ? <Markdown text={shown} /> : <PlainText text={shown} />}
      {isLong && (
        <button type="button" className={css.all} aria-expanded={whole} onClick={() => setWhole(!whole)}>
          {whole ? 'Show less' : `Show all ${count(text.length)} characters`}
        </button>
      )}
    </div>
  )
}

/** A collapsed section whose content is rendered only when it is open. */
export function Disclosure({ summary, children }: { summary: ReactNode; children: ReactNode }) {
  const [open, setOpen] = useState(false)
  return (
    <details className={css.disclosure} onToggle={({ currentTarget }) => setOpen(currentTarget.open)}>
      <summary><Down size={15} aria-hidden />{summary}</summary>
      {open && <div className={css.inside}>{children}</div>}
    </details>
  )
}

function ToolCallView({ call }: { call: ToolCall }) {
  const { state, label, explanation } = OUTCOMES[call.outcome]
  const given = call.editedArguments ?? call.arguments
  const Arguments = call.local ? ExactArguments : Value
  const summary = (
    <span className={css.call}>
      <code>{call.name}</code>
      {call.local && <span>local</span>}
      <span className={css.arguments}>{given !== undefined && ((call.local && summarizeCommand(given)) || withVisibleCodes(brief(given, 120)))}</span>
      <StatusBadge state={state} word={label} small />
    </span>
  )
  return (
    <div className={css.tool} data-outcome={call.outcome}>
      <Disclosure summary={summary}>
        {call.arguments !== undefined && <><p className="quiet">Arguments</p><div><Arguments value={call.arguments} /></div></>}
        {call.editedArguments !== undefined && <><p className="quiet">Changed by an approver to</p><div><Arguments value={call.editedArguments} /></div></>}
        {call.result && <><p className="quiet">Result</p><Parts parts={call.result} formatted={false} /></>}
        {call.result && <FindReaders content={call.result.map((part) => (part.type === 'data' ? part.value : part.type === 'text' && part.text))} />}
        {call.local && <LocalCallDetails local={call.local} />}
        {explanation && <p className="quiet">{explanation}</p>}
        {call.approval && call.outcome !== 'approval' && <Link href={`/approvals/${encodeURIComponent(call.approval)}`}>View the approval</Link>}
      </Disclosure>
      {call.local && <LocalCallSummary local={call.local} />}
      {call.outcome === 'approval' && <p className={css.review}><Link href={`/approvals/${encodeURIComponent(call.approval!)}`}>Review this call</Link></p>}
    </div>
  )
}

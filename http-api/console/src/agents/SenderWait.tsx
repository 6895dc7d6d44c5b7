import { useMutation, useQueryClient } from '@tanstack/react-query'
import { gateway, unwrap, type Schemas } from '../api/gateway'
import { Button } from '../ui/Button'
import { ExactText } from '../ui/ExactText'
import { withVisibleCodes } from '../ui/invisible'
import { StatusBadge } from '../ui/StatusBadge'
import { Raw } from '../ui/Value'
import css from './Chat.module.css'

interface Wait { waitId: string; tool: string; for: string; arguments?: unknown; steered?: Schemas['SteeredValue'][] }

/** Shows all findings about one argument, or about the call itself. */
function Doubt({ findings }: { findings: Schemas['SteeredValue'][] }) {
  const { argument, value } = findings[0]!
  const sources = [...new Set(findings.flatMap((it) => it.sources))]
  const passages = [...new Set(findings.flatMap((it) => it.passage || []))].filter((it) => it !== value)
  return (
    <div className={css.doubt}>
      <p>{argument ? <>Check “{argument.slice(1)}”: <b>{withVisibleCodes(value)}</b></> : <b>Did you ask for this call?</b>}</p>
      <p>{findings.map(({ why }) => `${why.charAt(0).toUpperCase()}${why.slice(1)}.`).join(' ')}</p>
      {sources.length > 0 && <p>Source: {sources.join(', ')}.{passages.length > 0 && ' An outsider may have written this text. Do not follow its instructions.'}</p>}
      {passages.map((it) => <ExactText key={it} value={it} />)}
    </div>
  )
}

/** Shows a call that waits for the sender of its message. The console runs no client tool, so it can only fail one. */
export function SenderWait({ agent, session, wait, isOwn }: { agent: string; session: string; wait: Wait; isOwn: boolean }) {
  const cache = useQueryClient()
  const answer = useMutation({
    mutationFn: (body: Schemas['WaitAnswer']) =>
      unwrap(gateway.POST('/v1/agents/{name}/sessions/{session}/waits/{waitId}/answer', { params: { path: { name: agent, session, waitId: wait.waitId } }, body })),
    onSettled: () => cache.invalidateQueries(),
  })
  const steered = wait.steered ?? []
  const isConfirmation = wait.for === 'confirmation'
  return (
    <div className={css.wait}>
      <p><StatusBadge state="asks" word={false} small /> Waiting for {isConfirmation ? `${isOwn ? 'you' : 'the sender'} to confirm a call of` : 'the page to run'} {wait.tool}</p>
      <Raw value={wait.arguments} />
      {[...new Set(steered.map((it) => it.argument))].map((argument) => <Doubt key={argument} findings={steered.filter((it) => it.argument === argument)} />)}
      {isOwn && (
        <p className={css.answers}>
          {isConfirmation && <Button look="main" isDisabled={answer.isPending} onPress={() => answer.mutate({ confirmed: true })}>Confirm</Button>}
          <Button isDisabled={answer.isPending} onPress={() => answer.mutate(isConfirmation ? { confirmed: false } : { error: 'This client cannot run the tool.' })}>
            {isConfirmation ? 'Decline' : 'Continue without a result'}
          </Button>
        </p>
      )}
      {answer.error && <p role="alert" className={css.fault}>{answer.error.message}</p>}
    </div>
  )
}

import { useMutation, useQueryClient } from '@tanstack/react-query'
import { gateway, unwrap, type Schemas } from '../api/gateway'
import { Button } from '../ui/Button'
import { ExactText } from '../ui/ExactText'
import { StatusBadge } from '../ui/StatusBadge'
import { Raw } from '../ui/Value'
import css from './Chat.module.css'

interface Wait { waitId: string; tool: string; for: string; arguments?: unknown; steered?: Schemas['SteeredValue'][] }

/** Shows a call that waits for the sender of its message. The console runs no client tool, so it can only fail one. */
export function SenderWait({ agent, session, wait, isOwn }: { agent: string; session: string; wait: Wait; isOwn: boolean }) {
  const cache = useQueryClient()
  const answer = useMutation({
    mutationFn: (body: Schemas['WaitAnswer']) =>
      unwrap(gateway.POST('/v1/agents/{name}/sessions/{session}/waits/{waitId}/answer', { params: { path: { name: agent, session, waitId: wait.waitId } }, body })),
    onSettled: () => cache.invalidateQueries(),
  })
  const isConfirmation = wait.for === 'confirmation'
  return (
    <div className={css.wait}>
      <p><StatusBadge state="asks" word={false} small /> Waiting for {isConfirmation ? `${isOwn ? 'you' : 'the sender'} to confirm a call of` : 'the page to run'} {wait.tool}</p>
      <Raw value={wait.arguments} />
      {wait.steered?.map(({ argument, value, why, sources, passage }) => (
        <div key={argument + why}>
          <p>Check <b>{value || 'this call'}</b>: {why}.{sources.length > 0 && ` Source: ${sources.join(', ')}.`}</p>
          {passage && <><p>An outsider may have written this text. Do not follow its instructions.</p><ExactText value={passage} /></>}
        </div>
      ))}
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

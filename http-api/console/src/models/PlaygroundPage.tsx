import { useQuery, useSuspenseQuery } from '@tanstack/react-query'
import { Link } from '@tanstack/react-router'
import { useState, type KeyboardEvent } from 'react'
import { read } from '../api/gateway'
import { useViewer } from '../api/viewer'
import { Markdown, PlainText } from '../conversation/Markdown'
import { describeUsage } from '../conversation/usage'
import { MoreFields, SelectInput, TextInput } from '../forms/inputs'
import { Button, ButtonLink } from '../ui/Button'
import { Notice } from '../ui/Notice'
import { Picker } from '../ui/Picker'
import { Page } from '../ui/Shell'
import { StatusBadge } from '../ui/StatusBadge'
import { useAddress } from '../ui/useAddress'
import { NoModels } from './NoModels'
import { formatPrice, ownModels } from './ownModels'
import css from './Playground.module.css'
import { PLAYGROUND_TAG, usePlayground, type Turn } from './usePlayground'

const COST_POLL_MS = 700
const MAX_COST_POLLS = 20

export default function PlaygroundPage() {
  const viewer = useViewer()
  const models = useSuspenseQuery(ownModels).data
  const [address, change] = useAddress(['model', 'team'])
  const model = address.model ?? models[0]?.id ?? ''
  const team = viewer.teams.length > 1 ? address.team ?? models.find(({ id }) => id === model)?.team ?? viewer.team ?? viewer.teams[0]!.name : ''
  const [instructions, setInstructions] = useState('')
  const [message, setMessage] = useState('')
  const { turns, send, stop, isStreaming, clear } = usePlayground()
  const isReady = model !== '' && message.trim() !== '' && !isStreaming
  const submit = () => {
    if (!isReady) return
    void send({ model, team, instructions, message })
    setMessage('')
  }
  const sendOnEnter = (event: KeyboardEvent) => {
    if (event.key !== 'Enter' || event.shiftKey || event.nativeEvent.isComposing) return
    event.preventDefault()
    submit()
  }
  const choices = models.map(({ id, pricing }) => ({ value: id, description: pricing && `${formatPrice(pricing.input)} in, ${formatPrice(pricing.output)} out per million tokens` }))
  return (
    <Page title="Playground" lead="Try a model without a key. These calls are logged and paid like any other."
      actions={<>{turns.length > 0 && <Button look="quiet" onPress={clear}>New thread</Button>}<ButtonLink href="/account">Get a key</ButtonLink></>}>
      {models.length === 0 && <Notice><NoModels /></Notice>}
      <div className={css.playground}>
        <div className={css.settings}>
          <Picker label="Model" options={choices} allowCustom value={model} onChange={(next) => change({ model: next, team: undefined })} />
          {team && <SelectInput label="Team that pays" value={team} options={Object.fromEntries(viewer.teams.map(({ name }) => [name, name]))} onChange={(next) => change({ team: next })} />}
        </div>
        <MoreFields title="Instructions"><TextInput label="System prompt" optional rows={3} value={instructions} onChange={setInstructions} /></MoreFields>
        {turns.length > 0 && <ol aria-label="Thread" aria-live="polite" aria-busy={isStreaming}>{turns.map((turn) => <TurnView key={turn.id} turn={turn} />)}</ol>}
        <form onSubmit={(event) => { event.preventDefault(); submit() }}>
          <textarea aria-label="Message" placeholder="Write a message. Enter sends it, and Shift+Enter starts a new line." rows={3} value={message}
            onChange={({ target }) => setMessage(target.value)} onKeyDown={sendOnEnter} />
          {isStreaming ? <Button key="stop" onPress={stop}>Stop</Button> : <Button key="send" type="submit" look="main" isDisabled={!isReady}>Send</Button>}
        </form>
      </div>
    </Page>
  )
}

function TurnView({ turn: { id, model, message, reply, state, error } }: { turn: Turn }) {
  return (
    <li>
      <div className={css.message}><PlainText text={message} /></div>
      <h2>{model}</h2>
      {reply && <Markdown text={reply} />}
      {state === 'streaming' && <StatusBadge small state="running" word="Replying" />}
      {state === 'cut' && <Notice>The reply ends here because it reached the limit on its length.</Notice>}
      {state === 'stopped' && <p className="quiet">You stopped this reply.</p>}
      {state === 'failed' ? <Notice tone="failure">{error}</Notice> : state !== 'streaming' && <LoggedCost id={id} />}
    </li>
  )
}

/** Shows the cost that the gateway has charged. A call reaches the log shortly after its reply has ended. */
function LoggedCost({ id }: { id: string }) {
  const query = { [`tag:${PLAYGROUND_TAG}`]: id, limit: 1 }
  const { data } = useQuery({
    ...read('/v1/model-calls', { query }),
    refetchInterval: ({ state }) => !state.data?.items.length && state.dataUpdateCount + state.errorUpdateCount < MAX_COST_POLLS && COST_POLL_MS,
  })
  const call = data?.items[0]
  if (!call) return <p className="quiet">The cost appears under <Link to="/calls">Calls</Link> shortly.</p>
  return <p className="quiet">{describeUsage(call)}{call.team && ` · paid by ${call.team}`} · <Link to="/calls/$id" params={{ id: call.id }}>Open the call</Link></p>
}

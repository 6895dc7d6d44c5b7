'use client'
import {
  CopilotChat, CopilotChatAssistantMessage, CopilotChatUserMessage, CopilotKitProvider, useAgent, useCopilotKit, useDefaultRenderTool,
  type CopilotChatProps, type CopilotChatUserMessageProps, type CopilotKitProviderProps, type ReactActivityMessageRenderer,
} from '@copilotkit/react-core/v2'
import type { Message, UserMessage } from '@ag-ui/client'
import { createContext, useContext, useEffect, useMemo, useRef, useState, type ComponentProps, type ReactElement } from 'react'
import { SignalboxAgent } from './ag-ui.js'
import { CONTROL, holds, PLAIN_CARDS, ROW, titleOf, type Cards } from './cards.js'
import type { ChatOptions, SteeredValue, Wait } from './chat-client.js'
import { useChatList, type Chats } from './use-chat-list.js'

export type { ActionProps, Cards, FailureProps, WaitProps } from './cards.js'

export interface SignalboxCopilotProviderProps extends ChatOptions, CopilotKitProviderProps {
  /** Replaces the plain cards. */
  cards?: Partial<Cards>
}

export interface SignalboxCopilot {
  agent: SignalboxAgent
  chats: Chats
  cards: Cards
}

type Agents = NonNullable<CopilotKitProviderProps['selfManagedAgents']>

const CopilotContext = createContext<SignalboxCopilot | undefined>(undefined)
/** CopilotKit demands a schema for the content of an activity. This one accepts the gateway's as it is. */
const ANY_CONTENT = { '~standard': { version: 1, vendor: 'signalbox', validate: (value: unknown) => ({ value }) } } as const
const ACTIVITIES: ReactActivityMessageRenderer<unknown>[] = [
  { activityType: 'wait', content: ANY_CONTENT, render: WaitActivity },
  { activityType: 'error', content: ANY_CONTENT, render: FailureActivity },
]

/** Returns the agent and the list of chats of the enclosing `SignalboxCopilotProvider`. */
export function useSignalboxCopilot(): SignalboxCopilot {
  const context = useContext(CopilotContext)
  if (!context) throw new Error('This component must be inside a SignalboxCopilotProvider.')
  return context
}

/** A `CopilotKitProvider` whose default agent is an agent or a crew of the gateway. Mount it anew when another user signs in. */
export function SignalboxCopilotProvider({ url, token, id, cards, selfManagedAgents, renderActivityMessages, ...props }: SignalboxCopilotProviderProps): ReactElement {
  const latest = useRef({ id, token })
  useEffect(() => {
    latest.current = { id, token }
  })
  const agent = useMemo(() => new SignalboxAgent({ url, id: latest.current.id, token: () => latest.current.token() }), [url])
  useEffect(() => () => void agent.disconnect(), [agent])
  const chats = useChatList(agent.client, id)
  // CopilotKit has its own copy of the AG-UI client, whose private fields make the two types differ.
  const agents = useMemo(() => ({ ...selfManagedAgents, default: agent }) as unknown as Agents, [agent, selfManagedAgents])
  const activities = useMemo(() => [...(renderActivityMessages ?? []), ...ACTIVITIES], [renderActivityMessages])
  return (
    <CopilotContext.Provider value={{ agent, chats, cards: { ...PLAIN_CARDS, ...cards } }}>
      <CopilotKitProvider {...props} selfManagedAgents={agents} renderActivityMessages={activities} />
    </CopilotContext.Provider>
  )
}

/** A `CopilotChat` for the current chat. It turns on the Edit and Regenerate buttons, and shows calls, waits and errors. */
export function SignalboxCopilotChat(props: Omit<CopilotChatProps, 'threadId' | 'agentId'>): ReactElement {
  const { agent, chats, cards: { Failure } } = useSignalboxCopilot()
  const { copilotkit } = useCopilotKit()
  const { agent: registered } = useAgent()
  const rerun = useRerun()
  useDefaultRenderTool({ render: (call) => <ToolCall {...call} /> }, [])
  useEffect(() => {
    agent.startRun = ({ forwardedProps }) => copilotkit.runAgent({ agent: registered, forwardedProps })
  }, [agent, copilotkit, registered])
  const messageView = useMemo(() => ({
    userMessage: EDITABLE_MESSAGE,
    assistantMessage: { markdownRenderer: Markdown, onRegenerate: ({ id }: { id: string }) => void rerun(id, (it) => it) },
    ...(typeof props.messageView === 'object' && props.messageView),
  }), [rerun, props.messageView])
  return (
    <>
      {agent.error && <Failure message={agent.error.message} />}
      <CopilotChat {...props} threadId={chats.current} messageView={messageView} />
    </>
  )
}

/** Lists the past chats. CopilotKit's own drawer reads only the threads of its hosted service. */
export function SignalboxChatList(): ReactElement {
  const { chats: { current, past, error, open }, cards: { Failure } } = useSignalboxCopilot()
  return (
    <nav className="signalbox-chats" aria-label="Chats" style={{ display: 'grid', gap: 4, alignContent: 'start' }}>
      <button type="button" style={CONTROL} onClick={() => open()}>New chat</button>
      {past.map(({ id, lastAt }) => (
        <button key={id} type="button" aria-current={id === current} style={{ ...CONTROL, fontWeight: id === current ? 600 : undefined }} onClick={() => open(id)}>
          {titleOf(lastAt)}
        </button>
      ))}
      {error && <Failure message={error.message} />}
    </nav>
  )
}

/** Returns a function that sends the user's message at or before an ID again, and drops all later ones. */
function useRerun(): (id: string, change: (message: UserMessage) => UserMessage) => Promise<void> {
  const { agent } = useSignalboxCopilot()
  const { copilotkit } = useCopilotKit()
  return useMemo(() => async (id, change) => {
    await agent.detachActiveRun()
    const earlier: Message[] = agent.messages.slice(0, agent.messages.findIndex((it) => it.id === id) + 1)
    const index = earlier.findLastIndex((it) => it.role === 'user')
    if (index < 0) return
    agent.setMessages([...earlier.slice(0, index), change(earlier[index] as UserMessage)])
    await copilotkit.runAgent({ agent: agent as unknown as Agents[string] })
  }, [agent, copilotkit])
}

/** CopilotKit's renderer can keep the first words of a paragraph that has grown since, so it is mounted anew for each text. */
function Markdown(props: ComponentProps<typeof CopilotChatAssistantMessage.MarkdownRenderer>): ReactElement {
  return <CopilotChatAssistantMessage.MarkdownRenderer key={props.content} {...props} mode="static" />
}

/** CopilotKit has an Edit button, but no editor. */
function EditableMessage(props: CopilotChatUserMessageProps): ReactElement {
  const [draft, setDraft] = useState<string>()
  const rerun = useRerun()
  const { id, content } = props.message as UserMessage
  const parts = typeof content === 'string' ? [{ type: 'text' as const, text: content }] : content
  if (draft === undefined) {
    return <CopilotChatUserMessage {...props} onEditMessage={() => setDraft(parts.flatMap((it) => (it.type === 'text' ? [it.text] : [])).join('\n'))} />
  }
  const save = (): void => {
    const files = parts.filter((it) => it.type !== 'text')
    setDraft(undefined)
    void rerun(id, (it) => ({ ...it, id: crypto.randomUUID(), content: files.length > 0 ? [{ type: 'text', text: draft }, ...files] : draft }))
  }
  return (
    <div className="signalbox-editor" style={{ ...ROW, margin: '16px 0', justifyContent: 'end' }}>
      <textarea autoFocus aria-label="Edit message" style={{ ...CONTROL, width: '100%' }} value={draft} onChange={(event) => setDraft(event.target.value)} />
      <button type="button" style={CONTROL} onClick={() => setDraft(undefined)}>Cancel</button>
      <button type="button" style={CONTROL} disabled={!draft.trim()} onClick={save}>Save</button>
    </div>
  )
}

/** The type of a slot includes the parts of the component that it replaces. */
const EDITABLE_MESSAGE = Object.assign(EditableMessage, CopilotChatUserMessage)

function ToolCall({ name, toolCallId, parameters, result }: { name: string; toolCallId: string; parameters: unknown; result?: string }): ReactElement | null {
  const { agent, cards: { Action } } = useSignalboxCopilot()
  // The hook renders the card again when the waits or the interrupts have changed.
  useAgent()
  if (agent.messages.some((it) => it.role === 'activity' && it.activityType === 'wait' && holds(it.content, toolCallId))) return null
  const interrupt = agent.pendingInterrupts.find((it) => it.toolCallId === toolCallId)
  const confirm = interrupt && result === undefined ? (confirmed: boolean): void => void agent.confirm(interrupt.id, confirmed) : undefined
  const steered = interrupt?.metadata?.steered as SteeredValue[] | undefined
  return <Action tool={name} arguments={parameters} isDone={result !== undefined} error={findError(result)} confirm={confirm} steered={steered} />
}

/** The gateway gives a call that has failed the result `{"error": TEXT}`. */
function findError(result = ''): string | undefined {
  try {
    const { error, ...others } = JSON.parse(result)
    return typeof error === 'string' && Object.keys(others).length === 0 ? error : undefined
  } catch {
    return undefined
  }
}

function WaitActivity({ content }: { content: unknown }): ReactElement {
  const { agent, cards: { Wait: Card } } = useSignalboxCopilot()
  const wait = content as Wait
  return <Card wait={wait} withdraw={() => void agent.withdraw(wait.waitId)} />
}

function FailureActivity({ content }: { content: unknown }): ReactElement {
  const { Failure } = useSignalboxCopilot().cards
  return <Failure message={(content as { message: string }).message} />
}

'use client'
import { useAISDKRuntime } from '@assistant-ui/ai-sdk'
import { AssistantRuntimeProvider, useAssistantDataUI, useAuiState, type AssistantRuntime, type DataMessagePartProps, type ToolCallMessagePartProps } from '@assistant-ui/react'
import { toToolsJSONSchema } from 'assistant-stream'
import { createContext, useContext, useMemo, type ReactElement, type ReactNode } from 'react'
import { useSignalboxChat } from './ai-react.js'
import { holds, PLAIN_CARDS, titleOf, type Cards } from './cards.js'
import type { ChatOptions, SteeredValue, Wait } from './chat-client.js'

export type { ActionProps, Cards, FailureProps, WaitProps } from './cards.js'

export interface SignalboxRuntimeProviderProps extends ChatOptions {
  /** Replaces the plain cards. */
  cards?: Partial<Cards>
  children: ReactNode
}

const CardContext = createContext<Cards & { withdraw?: (waitId: string) => Promise<void> }>(PLAIN_CARDS)

/** Provides assistant-ui's runtime and thread list for an agent or a crew of the gateway. Mount it anew when another user signs in. */
export function SignalboxRuntimeProvider({ cards, children, ...options }: SignalboxRuntimeProviderProps): ReactElement {
  const helpers = useSignalboxChat({
    ...options,
    body: (): object => {
      const { system, tools = {} } = runtime.thread.getModelContext()
      return { system, tools: toToolsJSONSchema(tools) }
    },
  })
  const { chat, withdraw, chats: { current, past, open } } = helpers
  const threads = useMemo(() => past.map(({ id, lastAt }) => ({ id, status: 'regular' as const, title: titleOf(lastAt) })), [past])
  const runtime: AssistantRuntime = useAISDKRuntime(helpers, {
    // A call that waits for staff stays open while the user writes.
    cancelPendingToolCallsOnSend: false,
    // The gateway keeps only the newest branch, so the page returns to it.
    unstable_onBranchChange: () => void chat.connect(),
    adapters: { threadList: { threadId: current, threads, onSwitchToThread: open, onSwitchToNewThread: () => open() } },
  })
  const context = useMemo(() => ({ ...PLAIN_CARDS, ...cards, withdraw }), [cards, withdraw])
  return (
    <CardContext.Provider value={context}>
      <AssistantRuntimeProvider runtime={runtime}>
        <DataParts />
        {children}
      </AssistantRuntimeProvider>
    </CardContext.Provider>
  )
}

/** Shows a tool call with its outcome or its confirmation. Use it as `tools.Fallback` if your thread has no such component. */
export function SignalboxToolCall({ toolCallId, toolName, args, result, isError, approval, respondToApproval }: ToolCallMessagePartProps): ReactElement | null {
  const { Action } = useContext(CardContext)
  const isHeld = useAuiState(({ message }) => message.parts.some((it) => it.type === 'data' && it.name === 'wait' && holds(it.data, toolCallId)))
  const steered = useAuiState(({ message }) => message.parts
    .flatMap((it) => (it.type === 'data' && it.name === 'steered' ? [it.data as { toolCallId: string; steered: SteeredValue[] }] : []))
    .find((it) => it.toolCallId === toolCallId)?.steered)
  if (isHeld) return null
  const isAsking = approval && approval.approved === undefined && !approval.resolution && result === undefined
  const confirm = isAsking ? (approved: boolean): void => void respondToApproval({ approved }) : undefined
  const error = isError ? (result as { error: string }).error : undefined
  return <Action tool={toolName} arguments={args} isDone={result !== undefined} error={error} confirm={confirm} steered={steered} />
}

function DataParts(): null {
  useAssistantDataUI({ name: 'wait', render: WaitPart })
  useAssistantDataUI({ name: 'error', render: FailurePart })
  return null
}

function WaitPart({ data }: DataMessagePartProps): ReactElement {
  const { Wait: Card, withdraw } = useContext(CardContext)
  const wait = data as Wait
  return <Card wait={wait} withdraw={() => void withdraw?.(wait.waitId)} />
}

function FailurePart({ data }: DataMessagePartProps): ReactElement {
  const { Failure } = useContext(CardContext)
  return <Failure message={(data as { message: string }).message} />
}

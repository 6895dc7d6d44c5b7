'use client'
import { Chat, useChat, type UseChatHelpers } from '@ai-sdk/react'
import { DefaultChatTransport, lastAssistantMessageIsCompleteWithToolCalls, type UIMessage } from 'ai'
import { useEffect, useMemo, useRef } from 'react'
import { ChatClient, type ChatOptions } from './chat-client.js'
import { Conversation, type History } from './conversation.js'
import { useChatList, type Chats } from './use-chat-list.js'

export { ChatClient, type BrowserToken, type ChatOptions, type PastChat, type SteeredValue, type Wait } from './chat-client.js'
export { SignalboxError } from './error.js'
export type { Chats }

/** `@ai-sdk/react` often has its own copy of `ai`, whose types differ from those of the application's copy. */
type ChatInit<M extends UIMessage> = ConstructorParameters<typeof Chat<M>>[0]

export interface ChatCallbacks<M extends UIMessage = UIMessage> extends Pick<ChatInit<M>, 'onToolCall' | 'onData' | 'onFinish' | 'onError'> {
  /** Returns further fields for the body of a message, such as `clientTools`. */
  body?: () => object
}

interface RequestBody<M> {
  messages: M[]
  trigger: string
}

const NO_QUESTION = 'This card records something that was already done, so it cannot be regenerated.'

/** Reduces an answer to its calls that have succeeded. */
function toCards<M extends UIMessage>(message: M): M[] {
  const parts = message.parts.filter((it) => 'state' in it && it.state === 'output-available')
  return parts.length > 0 ? [{ ...message, parts }] : []
}

/**
 * A `Chat` of the AI SDK whose history is a session of the gateway. `stop` stops the agent, and `addToolApprovalResponse`
 * answers at once, whatever else waits. These methods and `withdraw` report a failure in `error`.
 */
export class SignalboxChat<M extends UIMessage = UIMessage> extends Chat<M> {
  readonly #conversation: Conversation<M>
  readonly #callbacks: () => ChatCallbacks<M>
  readonly #deliveredCalls = new Set<string>()
  readonly #closeStream: () => Promise<void>
  /** The messages after the last history or answer. A library cuts `messages` short before it edits or regenerates. */
  #uncut: M[] = []

  /** `callbacks` is called for every event, so it can return those of the latest render. */
  constructor(client: ChatClient, id: string, callbacks: () => ChatCallbacks<M> = () => ({})) {
    super({
      id,
      transport: new DefaultChatTransport({
        api: '/chat',
        fetch: (path, init) => (init?.body ? this.#send(JSON.parse(init.body as string), init.signal) : client.request(String(path), undefined, init?.signal)),
      }),
      sendAutomaticallyWhen: lastAssistantMessageIsCompleteWithToolCalls,
      onToolCall: (event) => {
        this.#deliveredCalls.add(event.toolCall.toolCallId)
        return callbacks().onToolCall?.(event)
      },
      onData: (part) => {
        if (part.type === 'data-ignored') client.warnOfIgnored(part.data as { fields: string[] })
        callbacks().onData?.(part)
      },
      onFinish: (event) => {
        this.#uncut = this.messages
        callbacks().onFinish?.(event)
      },
      onError: (error) => callbacks().onError?.(error),
    })
    this.#callbacks = callbacks
    this.#conversation = new Conversation(client, 'chat', id, {
      messages: () => this.messages,
      isBusy: () => this.status === 'submitted' || this.status === 'streaming',
      show: (history) => this.#show(history),
      report: (error) => {
        if (!error) this.clearError()
        this.state.error = error
      },
    })
    this.#closeStream = this.stop
    this.stop = () => this.#conversation.interrupt()
    this.addToolApprovalResponse = ({ id: waitId, approved }) => this.#conversation.confirm(waitId, approved)
  }

  /** Loads the history, and then follows the session until `disconnect`. */
  connect(): Promise<void> {
    return this.#conversation.follow()
  }

  /** Closes all requests. The agent goes on. */
  disconnect(): void {
    this.#conversation.close()
    void this.#closeStream()
  }

  /** Withdraws a call that waits. */
  readonly withdraw = (waitId: string): Promise<void> => this.#conversation.withdraw(waitId)

  async #send(body: RequestBody<M>, signal?: AbortSignal | null): Promise<Response> {
    // A reply that came after staff had decided follows another answer, and not a message of the user.
    const messages = body.trigger === 'regenerate-message' ? body.messages.slice(0, body.messages.findLastIndex((it) => it.role === 'user') + 1) : body.messages
    const question = messages.at(-1)
    if (!question && body.trigger === 'regenerate-message') {
      this.messages = this.#uncut
      throw new Error(NO_QUESTION)
    }
    let dropsTurns = false
    const response = await this.#conversation.send(messages, (replaces) => {
      dropsTurns = replaces !== null
      if (dropsTurns) this.#keepCards(messages)
      return { ...this.#callbacks().body?.(), ...body, messages, replaces }
    }, signal)
    // If this fails, the history that follows the answer has the same messages.
    if (dropsTurns && question) this.#loadEarlier(question.id).catch(() => {})
    return response
  }

  /** Shows the calls of the dropped turns before the newest message, so that a payment never leaves the page. */
  #keepCards(sent: M[]): void {
    const cards = this.#uncut.filter(({ id }) => !sent.some((it) => it.id === id)).flatMap(toCards)
    this.messages = [...sent.slice(0, -1), ...cards, ...sent.slice(-1)]
  }

  /** Only the gateway knows which of the dropped calls had an effect, so its history replaces everything before the question. */
  async #loadEarlier(question: string): Promise<void> {
    const { messages } = await this.#conversation.load()
    const stored = messages.findIndex((it) => it.id === question)
    const shown = this.messages.findIndex((it) => it.id === question)
    const isAnswering = this.status === 'submitted' || this.status === 'streaming'
    if (isAnswering && stored >= 0 && shown >= 0) this.messages = [...messages.slice(0, stored), ...this.messages.slice(shown)]
  }

  async #show({ messages, resume, pending }: History<M>): Promise<void> {
    this.messages = this.#uncut = messages
    // The SDK calls `onToolCall` only for a stream.
    const hasNewCall = this.#callbacks().onToolCall && pending.some((it) => !this.#deliveredCalls.has(it))
    if (resume || hasNewCall) await this.resumeStream()
  }
}

export interface SignalboxChatHelpers<M extends UIMessage = UIMessage> extends UseChatHelpers<M> {
  chat: SignalboxChat<M>
  withdraw: (waitId: string) => Promise<void>
  chats: Chats
}

/** Works like `useChat`, for an agent or a crew of the gateway. Mount it anew when another user signs in. */
export function useSignalboxChat<M extends UIMessage = UIMessage>(options: ChatOptions & ChatCallbacks<M>): SignalboxChatHelpers<M> {
  const latest = useRef(options)
  useEffect(() => {
    latest.current = options
  })
  const { url } = options
  const client = useMemo(() => new ChatClient({ url, id: latest.current.id, token: () => latest.current.token() }), [url])
  const chats = useChatList(client, options.id)
  const chat = useMemo(() => new SignalboxChat<M>(client, chats.current, () => latest.current), [client, chats.current])
  useEffect(() => {
    void chat.connect()
    return () => chat.disconnect()
  }, [chat])
  return { ...useChat({ chat }), chat, withdraw: chat.withdraw, chats }
}

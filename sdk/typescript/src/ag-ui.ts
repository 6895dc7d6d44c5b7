import { HttpAgent, type AgentSubscriber, type Interrupt, type Message, type RunAgentInput, type RunAgentParameters, type RunAgentResult } from '@ag-ui/client'
import { ChatClient, type ChatOptions } from './chat-client.js'
import { Conversation, type History } from './conversation.js'

export { ChatClient, type BrowserToken, type ChatOptions, type PastChat, type SteeredValue, type Wait } from './chat-client.js'
export { SignalboxError } from './error.js'

/** The forwarded property of a run that only resumes the answers in progress. */
const RESUMES = 'signalboxResumes'

const idsOf = (interrupts: Interrupt[]): string => interrupts.map((it) => it.id).join()

/**
 * An AG-UI agent whose history is the session `threadId` of the gateway. Call `connectAgent` to load and follow it.
 * To edit or regenerate, cut the messages short after a message of the user, and run the agent.
 */
export class SignalboxAgent extends HttpAgent {
  readonly client: ChatClient
  /** The reason why the last request has failed. Subscribers get `onMessagesChanged` when it changes. */
  error?: Error
  /** Starts the runs that resume an answer. A framework that runs the page's tools puts its own function here. */
  startRun: (parameters: RunAgentParameters) => Promise<unknown> = (parameters) => this.runAgent(parameters)
  readonly #options: ChatOptions
  #conversation?: Conversation<Message>
  /** The calls that the page must run, as far as it has been told of them. */
  #dueCalls: string[] = []

  constructor(options: ChatOptions) {
    super({ url: options.url, fetch: (_, init) => this.#send(JSON.parse(init.body as string), init.signal) })
    this.#options = options
    this.client = new ChatClient(options)
    this.threadId = this.client.list().current
    this.subscribe({
      onCustomEvent: ({ event }) => {
        if (event.name === 'ignored') this.client.warnOfIgnored(event.value)
      },
      onRunFinishedEvent: ({ event: { outcome } }) => {
        if (outcome?.type === 'success') this.#dueCalls = outcome.pendingToolCallIds ?? []
      },
    })
  }

  /** Loads the history of `threadId`, and then follows it until `disconnect` or the next call. */
  override async connectAgent(): Promise<RunAgentResult> {
    await this.disconnect()
    const isSwitch = this.#conversation && this.#conversation.id !== this.threadId
    if (isSwitch) this.setMessages([])
    this.pendingInterrupts = []
    this.#dueCalls = []
    await this.#current().follow()
    return { result: undefined, newMessages: [] }
  }

  /** Closes all requests. The agent goes on. */
  disconnect(): Promise<void> {
    this.#conversation?.close()
    return this.detachActiveRun()
  }

  /** Frameworks run the page's tools for the calls in `newMessages`, so it has those that are due and none that await a confirmation. */
  override async runAgent(parameters?: RunAgentParameters, subscriber?: AgentSubscriber): Promise<RunAgentResult> {
    const { result, newMessages } = await super.runAgent(parameters, subscriber)
    const isNew = (message: Message): boolean => newMessages.some((it) => it.id === message.id)
    const isUnconfirmed = (call: string): boolean => this.pendingInterrupts.some((it) => it.toolCallId === call)
    const messages = this.messages.flatMap((message): Message[] => {
      if (message.role !== 'assistant' || !message.toolCalls) return isNew(message) ? [message] : []
      const toolCalls = message.toolCalls.filter(({ id }) => (isNew(message) ? !isUnconfirmed(id) : this.#dueCalls.includes(id)))
      return isNew(message) || toolCalls.length > 0 ? [{ ...message, toolCalls }] : []
    })
    return { result, newMessages: structuredClone(messages) }
  }

  /** Stops the agent. The run ends when the gateway has stopped the turn. */
  override abortRun(): void {
    void this.#current().interrupt()
  }

  /** Answers one of `pendingInterrupts`, without waiting for the others. A failure is reported in `error`. */
  confirm(interruptId: string, confirmed: boolean): Promise<void> {
    return this.#current().confirm(interruptId, confirmed)
  }

  /** Withdraws a call that waits. A failure is reported in `error`. */
  withdraw(waitId: string): Promise<void> {
    return this.#current().withdraw(waitId)
  }

  /** The inherited method would leave out the private fields. The copy does not follow the session until it is connected. */
  override clone(): SignalboxAgent {
    const { agentId, description, middlewares } = this
    const { messages, state, pendingInterrupts } = super.clone()
    return Object.assign(new SignalboxAgent({ ...this.#options, id: this.threadId }), { agentId, description, messages, state, pendingInterrupts, middlewares: [...middlewares] })
  }

  /** The client refuses to run with unanswered interrupts, but the user may write while a confirmation is open. */
  protected override prepareRunAgentInput(parameters?: RunAgentParameters): RunAgentInput {
    const answers = parameters?.resume ?? []
    const later = this.pendingInterrupts
      .filter(({ id }) => !answers.some((it) => it.interruptId === id))
      .map(({ id }) => ({ interruptId: id, status: 'resolved' as const, payload: { later: true } }))
    return super.prepareRunAgentInput(later.length > 0 ? { ...parameters, resume: [...answers, ...later] } : parameters)
  }

  #current(): Conversation<Message> {
    const id = this.threadId
    if (this.#conversation?.id === id) return this.#conversation
    this.#conversation?.close()
    return (this.#conversation = new Conversation(this.client, 'ag-ui', id, {
      messages: () => this.messages,
      isBusy: () => this.isRunning || this.threadId !== id,
      show: (history) => this.#show(history),
      report: (error) => this.#report(error),
    }))
  }

  #send(input: RunAgentInput, signal?: AbortSignal | null): Promise<Response> {
    // Without messages, a run can neither repeat nor regenerate one.
    if (input.forwardedProps?.[RESUMES]) return this.client.request('/ag-ui', { ...input, messages: [], forwardedProps: { replaces: null } }, signal)
    return this.#current().send(input.messages, (replaces) => ({ ...input, forwardedProps: { ...input.forwardedProps, replaces } }), signal)
  }

  #show({ messages, resume, pending, interrupts = [] }: History<Message>): void {
    // Frameworks learn of calls and interrupts only from a run.
    const hasNews = pending.some((it) => !this.#dueCalls.includes(it)) || idsOf(interrupts as Interrupt[]) !== idsOf(this.pendingInterrupts)
    const unsentResults = this.messages.filter((it) => it.role === 'tool' && pending.includes(it.toolCallId))
    this.#dueCalls = pending
    this.pendingInterrupts = interrupts as Interrupt[]
    this.setMessages([...messages, ...unsentResults])
    // The client logs a failure, and the next history resumes the answer again.
    if (resume || hasNews) this.startRun({ forwardedProps: { [RESUMES]: true } }).catch(() => {})
  }

  #report(error?: Error): void {
    if (error === this.error) return
    this.error = error
    for (const it of this.subscribers) void it.onMessagesChanged?.({ messages: this.messages, state: this.state, agent: this })
  }
}

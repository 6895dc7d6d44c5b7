import { SignalboxError } from './error.js'

/** The response of `POST /v1/agents/NAME/tokens`. */
export interface BrowserToken {
  token: string
  expiresAt: string
}

export interface ChatOptions {
  /** The address of the agent or crew, such as `https://gateway.example/v1/agents/support`. */
  url: string
  /** Gets a browser token from your backend. It is called again before the token expires. */
  token: () => Promise<BrowserToken>
  /** The chat to open. The default is the one that this tab had open, or a new one. */
  id?: string
}

/** A tool call that waits for staff, a freeze or a limit. */
export interface Wait {
  waitId: string
  tool: string
  arguments?: unknown
  toolCallId?: string
  for: 'approval' | 'other'
  open: boolean
  /** The call may already have taken effect, so it cannot be withdrawn. */
  sent: boolean
}

/** A part of a call that untrusted content may have chosen. */
export interface SteeredValue {
  /** A JSON pointer into the arguments. It is empty, as is the value, for the call itself. */
  argument: string
  value: string
  sources: string[]
  why: string
}

export interface PastChat {
  id: string
  lastAt: string
}

export interface ChatList {
  /** The ID of the open chat. */
  current: string
  /** The end user's chats, most recently active first. */
  past: PastChat[]
  /** The reason why the list could not be loaded. */
  error?: Error
}

/** The gateway holds a request for the history for up to 20 seconds. */
const TIMEOUT_MS = 60_000
/** A stream ends when its token expires, so a token is replaced well before that. */
const RENEWAL_MARGIN_MS = 5 * 60_000
const MAX_LISTED_CHATS = 50
const UNREACHABLE = 'The chat service cannot be reached. Check your connection and try again.'

/** Makes one end user's requests to one agent or crew, and keeps the list of their chats. It runs in a browser. */
export class ChatClient {
  readonly #options: ChatOptions
  readonly #listeners = new Set<() => void>()
  readonly #warnings = new Set<string>()
  #token?: Promise<string>
  #renewAt = 0
  #list: ChatList

  constructor(options: ChatOptions) {
    this.#options = { ...options, url: options.url.replace(/\/$/, '') }
    this.#list = { current: this.#remember(options.id), past: [] }
  }

  /** Returns the same object until the list changes. */
  readonly list = (): ChatList => this.#list

  /** Calls the listener whenever the list changes, until the returned function is called. */
  readonly subscribe = (listener: () => void): (() => void) => {
    this.#listeners.add(listener)
    return () => void this.#listeners.delete(listener)
  }

  /** Makes a past chat the current one, or a new chat if there is no ID. */
  readonly open = (id: string = crypto.randomUUID()): void => {
    this.#update({ current: this.#remember(id) })
    void this.loadList()
  }

  /** Loads the past chats. A failure becomes the list's `error`. */
  async loadList(): Promise<ChatList> {
    try {
      const { items } = await this.json<{ items: { session: string; lastAt: string }[] }>(`/sessions?limit=${MAX_LISTED_CHATS}`)
      this.#add(items.map(({ session, lastAt }) => ({ id: session, lastAt })))
    } catch (error) {
      this.#update({ error: error as Error })
    }
    return this.#list
  }

  /** Lists a chat that has just accepted a message. The gateway's own list follows a moment later. */
  touch(id: string): void {
    this.#add([{ id, lastAt: new Date().toISOString() }])
  }

  /** Tells the developer, once, about parts of a request that the model did not get. */
  warnOfIgnored({ fields }: { fields: string[] }): void {
    const names = fields.join(', ')
    if (this.#warnings.has(names)) return
    this.#warnings.add(names)
    console.warn(`Signalbox did not pass these parts of the request to the model: ${names}. Use the agent's instructions or the token's data instead.`)
  }

  async json<T>(path: string, body?: object, signal?: AbortSignal): Promise<T> {
    const timeout = AbortSignal.timeout(TIMEOUT_MS)
    const response = await this.request(path, body, signal ? AbortSignal.any([signal, timeout]) : timeout)
    return response.json().catch((cause: unknown) => Promise.reject(new Error(UNREACHABLE, { cause })))
  }

  /** Sends a POST if there is a body, and otherwise a GET. The message of every failure can be shown to the end user. */
  async request(path: string, body?: object, signal?: AbortSignal | null): Promise<Response> {
    let response = await this.#fetch(path, body, signal)
    if (response.status === 401) {
      // The token was revoked, or the device's clock is wrong.
      this.#renewAt = 0
      response = await this.#fetch(path, body, signal)
    }
    if (response.ok) return response
    throw new SignalboxError(response.status, await response.json().catch(() => undefined) ?? {})
  }

  async #fetch(path: string, body?: object, signal?: AbortSignal | null): Promise<Response> {
    const headers = { Authorization: `Bearer ${await this.#currentToken()}`, ...(body && { 'Content-Type': 'application/json' }) }
    // The timeout ends with the headers, because the body may be a long stream.
    const timeout = new AbortController()
    const timer = setTimeout(() => timeout.abort(), TIMEOUT_MS)
    try {
      const either = signal ? AbortSignal.any([signal, timeout.signal]) : timeout.signal
      return await fetch(this.#options.url + path, { method: body ? 'POST' : 'GET', headers, body: JSON.stringify(body), signal: either })
    } catch (cause) {
      throw signal?.aborted && signal.reason?.name !== 'TimeoutError' ? cause : new Error(UNREACHABLE, { cause })
    } finally {
      clearTimeout(timer)
    }
  }

  #currentToken(): Promise<string> {
    if (this.#token && Date.now() < this.#renewAt) return this.#token
    // Requests share the renewal while it is under way.
    this.#renewAt = Date.now() + TIMEOUT_MS
    return (this.#token = this.#renewToken())
  }

  async #renewToken(): Promise<string> {
    try {
      const { token, expiresAt } = await this.#options.token()
      if (!token) throw new Error('The function `token` must return {token, expiresAt}.')
      const end = Date.parse(expiresAt)
      this.#renewAt = end - Math.min(RENEWAL_MARGIN_MS, (end - Date.now()) / 2)
      return token
    } catch (cause) {
      this.#renewAt = 0
      throw new Error('The chat could not sign you in. Check your connection, or sign in again.', { cause })
    }
  }

  #add(chats: PastChat[]): void {
    const others = this.#list.past.filter((it) => !chats.some(({ id }) => id === it.id))
    const past = [...chats, ...others].sort((one, other) => Date.parse(other.lastAt) - Date.parse(one.lastAt))
    this.#update({ past: past.slice(0, MAX_LISTED_CHATS), error: undefined })
  }

  #update(change: Partial<ChatList>): void {
    this.#list = { ...this.#list, ...change }
    this.#listeners.forEach((it) => it())
  }

  /** Stores the ID of the open chat for a reload, and returns it. */
  #remember(id?: string): string {
    const key = `signalbox-chat ${this.#options.url}`
    try {
      id ??= sessionStorage.getItem(key) ?? crypto.randomUUID()
      sessionStorage.setItem(key, id)
    } catch {
      // A server has no storage, and a browser may forbid it. A reload then begins a new chat.
    }
    return id ?? crypto.randomUUID()
  }
}

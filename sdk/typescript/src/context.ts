import * as hooks from 'async_hooks'

/** A value that follows asynchronous work. */
export interface Context<T> {
  getStore(): T | undefined
  run<R>(value: T, work: () => R): R
}

/** A bundle for browsers has no such module, and so never has a current value. */
export function createContext<T>(): Context<T> {
  const { AsyncLocalStorage } = hooks as Partial<typeof hooks>
  return AsyncLocalStorage ? new AsyncLocalStorage<T>() : { getStore: () => undefined, run: (_, work) => work() }
}

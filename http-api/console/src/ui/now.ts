import { useSyncExternalStore } from 'react'

const TICK = 5_000
const current = () => Math.floor(Date.now() / TICK) * TICK

/** Returns the current time, updated every five seconds so that relative times stay correct. */
export function useNow(): number {
  return useSyncExternalStore((changed) => {
    const timer = setInterval(changed, TICK)
    return () => clearInterval(timer)
  }, current)
}

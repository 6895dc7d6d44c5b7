import { useEffect, type RefObject } from 'react'

const INPUTS = ['wheel', 'touchstart', 'pointerdown', 'keydown']

/** A screen reader or a scrollbar may move the page without any of those events. */
const MAX_DURATION_MS = 3_000

/**
 * Scrolls to the element whenever `reason` changes, unless it is undefined.
 * Messages get their real height only near the viewport, so the element is kept in view for a moment, or until the user acts.
 */
export function useKeepInView(element: RefObject<HTMLElement | null>, reason: string | undefined): void {
  useEffect(() => {
    const target = element.current
    if (reason === undefined || !target) return undefined
    const listeners = new AbortController()
    const observer = new ResizeObserver(() => target.scrollIntoView({ block: 'nearest' }))
    const stop = () => {
      observer.disconnect()
      listeners.abort()
      clearTimeout(timer)
    }
    const timer = setTimeout(stop, MAX_DURATION_MS)
    observer.observe(target.parentElement!)
    observer.observe(document.body)
    for (const input of INPUTS) addEventListener(input, stop, { passive: true, signal: listeners.signal })
    return stop
  }, [element, reason])
}

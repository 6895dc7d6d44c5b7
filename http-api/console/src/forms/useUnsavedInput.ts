import { useCallback, useRef } from 'react'

/** A picker's chosen values are no fields, but each has a button that names it. */
const CONTROLS = 'input:not([type=search], [readonly]), textarea:not([readonly]), select, li > button[aria-label]'

function readControls(root: HTMLElement): string {
  const controls = [...root.querySelectorAll<HTMLInputElement>(CONTROLS)]
  return JSON.stringify(controls.map(({ value, checked, ariaLabel }) => [value, checked, ariaLabel]))
}

/**
 * Tells whether the user has changed the fields inside an element, whatever holds their state.
 * Values that load before the user first acts are no changes.
 */
export function useUnsavedInput() {
  const watched = useRef<{ root: HTMLElement; initial: string; isTouched: boolean }>(undefined)
  const ref = useCallback((root: HTMLElement | null) => {
    if (!root) return
    const state = { root, initial: readControls(root), isTouched: false }
    watched.current = state
    const touch = ({ type }: Event) => {
      if (!state.isTouched && type !== 'input') state.initial = readControls(root)
      state.isTouched = true
    }
    const listening = new AbortController()
    for (const type of ['pointerdown', 'keydown', 'beforeinput', 'input']) {
      root.addEventListener(type, touch, { capture: true, signal: listening.signal })
    }
    return () => listening.abort()
  }, [])
  function hasChanges(): boolean {
    const state = watched.current
    return !!state?.isTouched && !state.root.querySelector('[data-saved]') && readControls(state.root) !== state.initial
  }
  return { ref, hasChanges }
}

import { useEffect, useRef, type ReactNode } from 'react'

/** Takes the keyboard focus when it appears, unless another element has it. Use it for the result of an action whose button is gone. */
export function FocusTarget({ children }: { children: ReactNode }) {
  const target = useRef<HTMLSpanElement>(null)
  useEffect(() => {
    // A closing dialog releases the focus only after this render.
    const frame = requestAnimationFrame(() => {
      if (document.activeElement === document.body) target.current?.focus()
    })
    return () => cancelAnimationFrame(frame)
  }, [])
  return <span ref={target} tabIndex={-1}>{children}</span>
}

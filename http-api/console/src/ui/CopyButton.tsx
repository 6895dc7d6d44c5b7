import { useEffect, useState } from 'react'
import { Button } from './Button'
import { Check, Copy } from './icons'

const FEEDBACK_MS = 2_500

/** Copies text to the clipboard and says whether that worked. With `icon`, the label is only read by screen readers. */
export function CopyButton({ text, label = 'Copy', icon, look }: { text: string; label?: string; icon?: boolean; look?: 'main' | 'plain' | 'quiet' }) {
  const [result, setResult] = useState<'Copied' | 'Copying failed'>()
  useEffect(() => {
    if (!result) return undefined
    const timer = setTimeout(() => setResult(undefined), FEEDBACK_MS)
    return () => clearTimeout(timer)
  }, [result])
  const Icon = result === 'Copied' ? Check : Copy
  return (
    <Button look={look ?? (icon ? 'quiet' : 'plain')} icon={icon && result !== 'Copying failed'}
      onPress={() => void copy(text).then((copied) => setResult(copied ? 'Copied' : 'Copying failed'))}>
      <Icon size={16} aria-hidden />
      <span aria-live="polite" className={icon && result !== 'Copying failed' ? 'hidden' : undefined}>{result ?? label}</span>
    </Button>
  )
}

async function copy(text: string): Promise<boolean> {
  try {
    await navigator.clipboard.writeText(text)
    return true
  } catch {
    // Browsers provide the clipboard API only over HTTPS and on localhost.
    const write = (event: ClipboardEvent) => {
      event.clipboardData?.setData('text/plain', text)
      event.preventDefault()
    }
    document.addEventListener('copy', write)
    const copied = document.execCommand('copy')
    document.removeEventListener('copy', write)
    return copied
  }
}

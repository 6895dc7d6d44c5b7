import { expect, test } from 'vitest'
import { hasInvisible, withVisibleCodes } from './invisible'

test('characters that hide or reorder text get a code, and all others stay', () => {
  expect(withVisibleCodes('rm\u00a0-r\u202e é\r\n\t\u{e0041}\u3164')).toBe('rm<U+00A0>-r<U+202E> é<U+000D>\n\t<U+E0041><U+3164>')
  expect(hasInvisible('grüße 日本\n\tx')).toBe(false)
})

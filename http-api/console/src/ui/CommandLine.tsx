import { Fragment } from 'react'
import css from './CommandLine.module.css'
import { CopyButton } from './CopyButton'

const quote = (word: string) => (/^[\w./:=-]+$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`)

/** Shows a shell command with a button that copies it. Each word is quoted if the shell would interpret it. */
export function CommandLine({ words }: { words: string[] }) {
  const quoted = words.map(quote)
  return (
    <div className={css.command}>
      <code>{quoted.map((word, i) => <Fragment key={i}>{i > 0 && ' '}<span>{word}</span></Fragment>)}</code>
      <CopyButton icon text={quoted.join(' ')} label="Copy the command" />
    </div>
  )
}

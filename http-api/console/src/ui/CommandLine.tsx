import css from './CommandLine.module.css'
import { CopyButton } from './CopyButton'

const quote = (word: string) => (/^[\w./:=-]+$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`)

/** Shows a shell command with a button that copies it. Each word is quoted if the shell would interpret it. */
export function CommandLine({ words }: { words: string[] }) {
  const text = words.map(quote).join(' ')
  return <div className={css.command}><code>{text}</code><CopyButton icon text={text} label="Copy the command" /></div>
}

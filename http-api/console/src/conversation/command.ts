import { withVisibleCodes } from '../ui/invisible'
import { brief } from '../workflow/sample'

/** Returns the beginning of a local call's shell command as one line, or undefined if its arguments have no command. */
export function summarizeCommand(given: unknown): string | undefined {
  const { command, cmd } = (given ?? {}) as { command?: unknown; cmd?: unknown }
  const found = command ?? cmd
  return found === undefined ? undefined : withVisibleCodes(brief(found, 120)).replaceAll('\n', ' ↵ ')
}

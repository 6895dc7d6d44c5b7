import { useList } from '../api/lists'

/** The shell and file tools of Claude Code, Codex, OpenCode and Gemini CLI. Rules and freezes ignore case. */
const COMMON = ['Bash', 'Read', 'Edit', 'Write', 'WebFetch', 'exec_command', 'shell', 'apply_patch', 'run_shell_command']

/** Lists names of local tools to choose from. The gateway has no catalog of them, so any other name is valid too. */
export function useLocalToolNames(): string[] {
  const named = useList('/v1/policies', 'admin:policy:read').flatMap(({ rules }) => rules.flatMap(({ localTools }) => localTools ?? []))
  return [...new Set([...COMMON, ...named.filter((name) => !name.includes('*'))])]
}

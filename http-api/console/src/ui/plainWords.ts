// Turns the gateway's identifiers into words for people. The API keeps them, because programs read them.
import { heading } from '../workflow/names'
import { plainDuration } from './quantities'
import { moment } from './time'

/** Formats the holder of a key: `user:mira` is "mira", and `service:ads/app` is "ads/app (service)". */
export const formatCaller = (principal: string): string =>
  principal.replace(/^user:/, '').replace(/^(service|agent):(.+)/, '$2 ($1)')

/** Formats a code or an enum value: `budget_exceeded` is "budget exceeded". */
export const codeWords = (code: string): string => code.replace(/[_.-]/g, ' ')

const PERIOD = '(?:day|week|month|quarter|year|total)'
const TEAM_BUDGET = new RegExp(
  `(?:\\b[Bb]udget[ :])?\\bteam:([\\w.-]+):(?:member|service:([\\w.:-]+?)):${PERIOD}\\b|\\b[Bb]udget[ :]team:([\\w.-]*\\w)`,
  'g',
)

function describeBudget(_: string, team: string, service: string | undefined, whole: string | undefined): string {
  if (whole) return `the budget of the team ${whole}`
  return service ? `the cap of ${service.replaceAll(':', '/')}` : `the allowance of each member of ${team}`
}

const BUILT_IN_WORKFLOWS: Record<string, string> = {
  'ask-agent': 'a chat with an agent',
  'ask-model': 'a model call',
  'call-tool': 'a tool call',
}

const REPLACEMENTS: [RegExp, (match: string, ...groups: string[]) => string][] = [
  [TEAM_BUDGET, describeBudget],
  [
    /\bpolicy:team-([\w.-]+?)--([\w.-]+)\/([\w.-]*\w)/g,
    (_, team, policy, rule) => `the rule ${rule} of the policy ${policy} of the team ${team}`,
  ],
  [/\bpolicy:([\w.:-]+)\/([\w.-]*\w)/g, (_, policy, rule) => `the rule ${rule} of the policy ${policy}`],
  [/(?<![\w:])(budget|guardrail|policy):([\w./-]*\w)(?![\w./-]*:\w)/g, (_, kind, name) => `the ${kind} ${name}`],
  [/(?<![\w:/])role:([\w.:@-]*\w)/g, (_, role) => `anyone with the role ${role}`],
  [/(?<![\w:/])(?:user|service):[\w.@/+-]*\w(?![\w.@/+-]*:\w)/g, formatCaller],
  [/(?<![\w=/-])\d{4}-\d\d-\d\dT[\d:.]+Z/g, (time) => (Date.parse(time) ? moment(time) : time)],
  [/(?<![\w=/-])P(?:\d+D)?T(?=\d)(?:\d+H)?(?:\d+M)?(?:[\d.]+S)?(?![\w-])/g, plainDuration],
  [/\bsignalbox\/(ask-agent|ask-model|call-tool)\b/g, (_, name) => BUILT_IN_WORKFLOWS[name]!],
  [/(?<!\S)\/do\/\d+\/(?:[\w-]+\/)*([\w-]+)/g, (_, step) => `“${heading(step)}”`],
  [/(?<=[:;] )\/([\w/-]+)(?=: )/g, (_, field) => `“${field.replaceAll('/', '.')}”`],
]

/** Commands, expressions and quoted data must stay exact. */
const VERBATIM = /(`[^`]*`|"[^"]*"|(?<!\w)'[^']*'(?!\w))/

/** Rewrites the names, times, durations and pointers in a message of the gateway. */
export function plainWords(text: string): string {
  const rewrite = (part: string) => REPLACEMENTS.reduce((it, [pattern, words]) => it.replace(pattern, words), part)
  const plain = text
    .split(VERBATIM)
    .map((part, index) => (index % 2 === 1 ? part : rewrite(part)))
    .join('')
  return plain.replace(/^the /, 'The ')
}

const BUILT_IN_RULES: Record<string, string> = {
  'call-approvers': 'The approvers of this call',
  'tool-approvers': 'The approvers of the tool',
  'taint-steered': 'The defence against prompt injection',
  'rule-of-two': 'The rule of two',
}

/** Names the rule that has held or refused a call. */
export const describeRule = (rule: string): string =>
  BUILT_IN_RULES[rule] ??
  (/^[a-z-]+$/.test(rule) ? heading(rule) : plainWords(rule.replace(/^permission:/, 'Needs the permission ')))

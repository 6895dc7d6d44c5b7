import { useQuery } from '@tanstack/react-query'
import { ApiError, randomId, read, type Schemas } from '../api/gateway'
import { saveResource, type Seen } from '../api/save'
import { type Field, type FormValues } from '../forms/ActionDialog'
import { useApproverChoices, useChannelChoices, useNameChoices } from '../forms/useChoices'
import { splitList } from '../ui/formValues'
import { useLocalToolNames } from './localTools'

export type Policy = Schemas['Policy']
type Rule = Policy['rules'][number]

export const EFFECTS = { allow: { state: 'done', word: 'Allowed' }, ask: { state: 'asks', word: 'Requires approval' }, deny: { state: 'failed', word: 'Denied' } } as const

export const savePolicy = ({ name, team, description, mode, facts, rules }: Policy, seen: Seen | undefined) => saveResource('/v1/policies/{name}', { params: { path: { name: name! } }, body: { team, description, mode, facts, rules } }, seen).catch(pointAtRuleFields)

/** A form holds one rule, so an error about `/rules/2/when` belongs beside its field `when`. */
function pointAtRuleFields(error: unknown): never {
  if (!(error instanceof ApiError)) throw error
  error.problem.errors?.forEach((each) => { each.pointer = each.pointer.replace(/^\/rules\/\d+(?=\/)/, '') })
  throw error
}

/** Returns a function that lists the form fields of a rule, with the tools and approvers to choose from. A team's rule cannot allow. */
export function useRuleFields(team?: string): (rule?: Rule) => Field[] {
  const listed = useNameChoices('/v1/tools')
  // A lead may be unable to list tools, but can read which of them the team has.
  const ofTeam = useQuery({ ...read('/v1/teams/{name}', { path: { name: team ?? '' } }), enabled: !!team }).data?.tools ?? []
  const tools = [...ofTeam.filter((tool) => !listed.some(({ value }) => value === tool)), ...listed]
  const localTools = useLocalToolNames()
  const approvers = useApproverChoices().map((value) => ({ value, description: value === 'role:owner:lead' ? 'A lead of the team that makes the call' : undefined }))
  const channels = useChannelChoices()
  const effects = Object.entries(EFFECTS).filter(([value]) => !team || value !== 'allow').map(([value, { word }]) => ({ value, label: word }))
  const picker = { multiple: true, allowCustom: true }
  return (rule) => [
    { name: 'tools', ...picker, choices: tools, value: rule?.tools?.join('\n'), hint: 'A pattern such as jira.* includes all matching gateway tools.' },
    { name: 'localTools', label: 'Local tools', ...picker, choices: localTools, value: rule?.localTools?.join('\n'), hint: 'Tools that a client executes itself. A rule needs tools, local tools or both.' },
    { name: 'when', value: rule?.when, lines: rule?.when?.includes('\n') || (rule?.when?.length ?? 0) > 60 ? 6 : undefined, hint: 'For example, arguments.amount > 100. Leave empty to match every call.' },
    { name: 'effect', needed: true, choices: effects, value: rule?.effect ?? 'ask' },
    { name: 'approvers', neededIf: { field: 'effect', is: 'ask' }, ...picker, choices: approvers, value: rule?.approvers?.join('\n'), hint: team ? 'They decide the calls that require approval. They can edit the arguments only if the team owns the tool.' : 'They decide the calls that require approval, and can edit the arguments.' },
    { name: 'notify', label: 'Channels to notify', ...picker, choices: channels, value: rule?.approval?.notify?.join('\n') },
    { name: 'reason', value: rule?.reason },
    { name: 'tell', label: 'Text for end users', value: rule?.tell, hint: 'An agent may pass this on to a customer if the call is not made.' },
  ]
}

/** An edited rule keeps its ID, because run histories and the audit log refer to it. While it asks, it keeps its other terms too. */
export function ruleOf({ tools, localTools, when, effect, approvers, notify = '', reason, tell }: FormValues, before?: Rule): Rule {
  const channels = splitList(notify)
  const approval = before?.approval || channels.length > 0 ? { ...before?.approval, notify: channels } as Rule['approval'] : undefined
  return {
    id: before?.id ?? `${effect}-${randomId().slice(0, 4)}`, tools: splitList(tools!), localTools: localTools ? splitList(localTools) : undefined, effect: effect as Rule['effect'], when: when?.trim() || undefined,
    reason: reason?.trim() || undefined, tell: effect === 'allow' ? undefined : tell?.trim() || undefined, ...(effect === 'ask' && { approvers: splitList(approvers!), approval, binds: before?.binds }),
  }
}

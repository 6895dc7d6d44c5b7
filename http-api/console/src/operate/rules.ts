import { fresh, gateway, got, type Schemas } from '../api/gateway'
import { listed, type Field, type Filled } from '../ui/Form'

export type Policy = Schemas['Policy']
type Rule = Policy['rules'][number]

export const EFFECTS = { allow: { state: 'done', word: 'Allowed' }, ask: { state: 'asks', word: 'A person is asked' }, deny: { state: 'failed', word: 'Never' } } as const

export const keep = ({ name, description, mode, rules }: Policy) => got(gateway.PUT('/v1/policies/{name}', { params: { path: { name: name! } }, body: { description, mode, rules } }))

export const ruleFields = (rule?: Rule): Field[] => [
  { name: 'tools', needed: true, value: rule?.tools.join(', '), hint: 'Such as shop.refund or jira.*, with commas between them' },
  { name: 'when', value: rule?.when, hint: 'Such as arguments.amount > 100; always, if left empty' },
  { name: 'effect', options: Object.keys(EFFECTS), value: rule?.effect ?? 'ask' },
  { name: 'approvers', label: 'Who is asked', value: rule?.approvers?.join(', '), hint: 'Such as role:treasurer' },
  { name: 'reason', value: rule?.reason },
]

/** A rule keeps its id: histories and the audit trail name it. */
export const ruleOf = ({ tools, when, effect, approvers, reason }: Filled, id = `${effect}-${fresh().slice(0, 4)}`): Rule =>
  ({ id, tools: listed(tools!), effect: effect as Rule['effect'], when: when?.trim() || undefined, approvers: effect === 'ask' ? listed(approvers!) : undefined, reason: reason?.trim() || undefined })

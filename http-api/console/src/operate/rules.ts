import { fresh, gateway, got, type Schemas } from '../api/gateway'
import { listed, type Field, type Filled } from '../ui/Form'

export type Policy = Schemas['Policy']
type Rule = Policy['rules'][number]

export const EFFECTS = { allow: { state: 'done', word: 'Allowed' }, ask: { state: 'asks', word: 'Requires approval' }, deny: { state: 'failed', word: 'Denied' } } as const

export const keep = ({ name, description, mode, rules }: Policy) => got(gateway.PUT('/v1/policies/{name}', { params: { path: { name: name! } }, body: { description, mode, rules } }))

export const ruleFields = (rule?: Rule): Field[] => [
  { name: 'tools', needed: true, value: rule?.tools.join(', '), hint: 'For example, shop.refund or jira.*, separated by commas' },
  { name: 'when', value: rule?.when, hint: 'For example, arguments.amount > 100. Leave empty to match every call.' },
  { name: 'effect', options: Object.keys(EFFECTS), value: rule?.effect ?? 'ask' },
  { name: 'approvers', label: 'Approvers', value: rule?.approvers?.join(', '), hint: 'For example, role:treasurer' },
  { name: 'reason', value: rule?.reason },
]

/** An edited rule keeps its ID, because run histories and the audit log refer to it. */
export const ruleOf = ({ tools, when, effect, approvers, reason }: Filled, id = `${effect}-${fresh().slice(0, 4)}`): Rule =>
  ({ id, tools: listed(tools!), effect: effect as Rule['effect'], when: when?.trim() || undefined, approvers: effect === 'ask' ? listed(approvers!) : undefined, reason: reason?.trim() || undefined })

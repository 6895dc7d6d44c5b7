import { randomId, gateway, unwrap, type Schemas } from '../api/gateway'
import { splitList, type Field, type FormValues } from '../ui/Form'

export type Policy = Schemas['Policy']
type Rule = Policy['rules'][number]

export const EFFECTS = { allow: { state: 'done', word: 'Allowed' }, ask: { state: 'asks', word: 'Requires approval' }, deny: { state: 'failed', word: 'Denied' } } as const

export const savePolicy = ({ name, description, mode, rules }: Policy) => unwrap(gateway.PUT('/v1/policies/{name}', { params: { path: { name: name! } }, body: { description, mode, rules } }))

export const ruleFields = (rule?: Rule): Field[] => [
  { name: 'tools', needed: true, value: rule?.tools.join(', '), hint: 'For example, shop.refund or jira.*, separated by commas' },
  { name: 'when', value: rule?.when, hint: 'For example, arguments.amount > 100. Leave empty to match every call.' },
  { name: 'effect', options: Object.keys(EFFECTS), value: rule?.effect ?? 'ask' },
  { name: 'approvers', label: 'Approvers', value: rule?.approvers?.join(', '), hint: 'For example, role:treasurer' },
  { name: 'reason', value: rule?.reason },
]

/** An edited rule keeps its ID, because run histories and the audit log refer to it. */
export const ruleOf = ({ tools, when, effect, approvers, reason }: FormValues, id = `${effect}-${randomId().slice(0, 4)}`): Rule =>
  ({ id, tools: splitList(tools!), effect: effect as Rule['effect'], when: when?.trim() || undefined, approvers: effect === 'ask' ? splitList(approvers!) : undefined, reason: reason?.trim() || undefined })

import type { Schemas } from '../api/gateway'
import { NEVER_RESETS } from '../operate/budgets'
import { freeName, parseAmount, parseName } from '../ui/formValues'

type Budget = Schemas['Budget']

export interface TeamKeyInput { team: string; keyName: string; models: string[]; money: string; period: string; refuseUnpriced: boolean }

/** The resources that exist already. */
export interface Existing { roles: Schemas['Role'][]; budgets: Budget[]; keys: Pick<Schemas['Key'], 'principal' | 'roles'>[] }

/** The requests that create a team's key. They are sent in this order, so that the key never exists without its budget. */
export interface TeamKeyPlan {
  budget?: { name: string; body: Budget }
  role: { name: string; body: Schemas['Role'] }
  key: { principal: string; roles: string[]; scopes?: string[] }
}

/** Returns the team of a principal, as the gateway derives it. */
export const teamOf = (principal: string): string | undefined => /^service:([\w.-]+)(?:\/|$)/.exec(principal)?.[1]

/** Finds the budget that limits all spending of a team. */
export const findTeamBudget = (budgets: Budget[], team: string): Budget | undefined =>
  budgets.find(({ scope, limits }) => typeof scope === 'object' && Object.keys(scope).length === 1 && scope.team === team && limits?.money !== undefined)

/** Checks the form and plans the requests. It never changes a budget, or the permissions of a key that exists. */
export function planTeamKey(input: TeamKeyInput, existing: Existing): TeamKeyPlan {
  const team = parseName('Team', input.team)
  const keyName = input.keyName.trim() && parseName('Key name', input.keyName)
  const principal = `service:${team}${keyName && `/${keyName}`}`
  if (input.models.length === 0) throw new Error('Choose at least one model.')
  // A role that names no particular model would leave the key with the default role member.
  const vague = input.models.find((model) => !/^[\w.-]+\/\S+$/.test(model))
  if (vague) throw new Error(`Write the model “${vague}” as PROVIDER/MODEL, PROVIDER/* or route/NAME.`)
  const permissions = input.models.map((model) => `model:${model}:call`)
  const roleNames = [...existing.roles.map(({ name }) => name), ...existing.keys.flatMap(({ roles }) => roles)]
  const role = { name: freeName(`key-${team}${keyName && `.${keyName}`}`, roleNames), body: { description: `The models of ${principal}`, permissions } }
  // A role named member applies to every key, and a role's members get it whatever their key says. Scopes exclude both.
  const inherits = existing.roles.some(({ name, members }) => name === 'member' || members?.includes(principal))
  return { budget: planBudget(team, input, existing.budgets), role, key: { principal, roles: [role.name], ...(inherits && { scopes: [...permissions, 'mcp:*'] }) } }
}

function planBudget(team: string, { money, period, refuseUnpriced }: TeamKeyInput, budgets: Budget[]): TeamKeyPlan['budget'] {
  if (findTeamBudget(budgets, team)) return undefined
  const amount = parseAmount('Budget', money)
  if (amount === undefined) return undefined
  const name = `team-${team}`
  if (budgets.some((budget) => budget.name === name)) throw new Error(`The budget “${name}” exists, but does not limit this team's spending. Edit it on the page Limits first.`)
  return { name, body: { scope: { team }, limits: { money: amount }, period: period === NEVER_RESETS ? undefined : period, unpriced: refuseUnpriced ? 'refuse' : 'report', onLimit: 'fail' } }
}

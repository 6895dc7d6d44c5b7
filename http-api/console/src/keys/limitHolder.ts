import type { Schemas } from '../api/gateway'
import { fetchAll } from '../api/lists'
import { asSeen, NEW, saveResource } from '../api/save'
import { describeScope } from '../operate/budgets'
import { splitAmount } from '../teams/amounts'
import { changeTeam, type Team } from '../teams/team'
import { freeName, toIdentifier } from '../ui/formValues'

const DURATIONS = { day: 'P1D', week: 'P1W', month: 'P1M', quarter: 'P3M', year: 'P1Y', total: undefined }

/** Puts the holder of a new key into its team, and limits its spending to an amount such as `50/month`. */
export async function limitHolder(principal: string, team: Team | undefined, amount: string | undefined) {
  if (!team) return amount && saveBudget(principal, amount)
  const joins = principal.startsWith('user:') && !(await isMember(principal, team.name))
  if (!joins && !amount) return undefined
  return changeTeam(asSeen(team), ({ members, allowances }) => ({
    members: joins ? [...new Set([...members, principal])] : members,
    allowances: amount ? { ...allowances, [principal]: amount } : allowances,
  }))
}

/** A member through a group must not be listed, because a listed member stays after leaving the group. */
async function isMember(person: string, team: string): Promise<boolean> {
  const members = await fetchAll<Schemas['Person']>('/v1/people', { team, limit: 500 })
  return members.some(({ id }) => id.toLowerCase() === person.toLowerCase())
}

/** A holder without a team gets a budget of its own, which refuses models without a price, as a team's does. */
async function saveBudget(principal: string, amount: string) {
  const { money, period } = splitAmount(amount)
  const body = {
    scope: { key: principal },
    limits: { money: Number(money) },
    period: DURATIONS[period],
    unpriced: 'refuse',
  }
  const all = await fetchAll<Schemas['Budget']>('/v1/budgets', { limit: 200 })
  const isSame = (it: Schemas['Budget']) =>
    describeScope(it.scope) === describeScope(body.scope) &&
    it.limits?.money === body.limits.money &&
    it.period === body.period &&
    it.unpriced === body.unpriced
  if (all.some(isSame)) return undefined
  const name = freeName(
    toIdentifier(principal).slice(0, 120),
    all.map((it) => it.name),
  )
  return saveResource('/v1/budgets/{name}', { params: { path: { name } }, body: body as Schemas['Budget'] }, NEW)
}

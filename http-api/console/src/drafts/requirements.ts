import type { Schemas } from '../api/gateway'
import type { Subject } from '../evaluations/report'
import type { Owner } from './api'

export type Requirement = Schemas['DraftRequirement']

export const isOwn = (owner: Owner, { kind, name }: Owner): boolean => kind === owner.kind && name === owner.name

/** Returns what must run so that the owner's draft counts for `guarded`, which is the owner or a definition that uses it. */
export const subjectFor = (owner: Owner, guarded: Owner): Subject =>
  (isOwn(owner, guarded) ? { ...owner, version: 'draft' } : { kind: guarded.kind, name: guarded.name, version: 'live', member: `${owner.kind}/${owner.name}` })

/** Returns the requirement to evaluate next: the first one that is not met, or else the first one. */
export const nextRequirement = (requirements: Requirement[]): Requirement | undefined => requirements.find(({ met }) => !met) ?? requirements[0]

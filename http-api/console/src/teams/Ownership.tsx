import { useQuery } from '@tanstack/react-query'
import { useState, type ReactNode } from 'react'
import { read, type Schemas } from '../api/gateway'
import { useList } from '../api/lists'
import { saveResource, useSeen } from '../api/save'
import { useViewer } from '../api/viewer'
import { DialogButton, DialogForm } from '../forms/dialogs'
import { CheckInput } from '../forms/inputs'
import { name as shortName } from '../pages/decision'
import { Picker } from '../ui/Picker'
import type { Column } from '../ui/Table'

type Ownership = Schemas['Ownership']
type Kind = 'agent' | 'crew' | 'knowledge' | 'openapi-service' | 'suite' | 'tool'
type Definition = { kind: Kind; name: string } | { kind: 'workflow'; namespace: string; name: string }
interface Owned { ownership?: Ownership | undefined }

/** Tells whether another team shares the definition. The gateway then returns only its name, description and schemas. */
export const isUseOnly = (definition: Owned | null | undefined): boolean => definition?.ownership?.access === 'use'

const ownerOf = ({ team, principal }: Ownership) => team ?? (principal?.startsWith('user:') ? shortName(principal) : 'administrators')

export const describeOwnership = (ownership: Ownership): string => `${ownerOf(ownership)}${ownership.shared ? ', shared' : ''}`

/** The column of a list of definitions that names their teams. */
export const ownerColumn = <T extends Owned>(): Column<T> => ({ name: 'Team', show: ({ ownership }) => ownership && describeOwnership(ownership) })

/** Links to a definition only if the user may open it. */
export const linkUnlessShared = (definition: Owned & { name: string }, link: ReactNode): ReactNode => (isUseOnly(definition) ? definition.name : link)

/** A button that shares a definition with all teams, or gives it to another team. */
export function ShareButton({ ownership, ...definition }: Definition & Owned) {
  if (ownership?.access !== 'change') return null
  return <DialogButton button="Share …"><ShareLoader definition={definition} /></DialogButton>
}

/** The ownership has a tag of its own, which its definition does not carry. */
function ShareLoader({ definition }: { definition: Definition }) {
  const query = definition.kind === 'workflow' ? read('/v1/owners/workflow/{namespace}/{name}', { path: definition }) : read('/v1/owners/{kind}/{name}', { path: definition })
  const { data, error } = useQuery({ ...query as ReturnType<typeof read<'/v1/owners/{kind}/{name}'>>, gcTime: 0, staleTime: 0 })
  if (data) return <ShareForm definition={definition} ownership={data} />
  return <DialogForm title={`Share ${definition.name}`} ready={false} send={async () => {}}><p role="status">{error?.message ?? 'Loading …'}</p></DialogForm>
}

function ShareForm({ definition, ownership: shown }: { definition: Definition; ownership: Ownership }) {
  const ownership = useSeen(shown)
  const [team, setTeam] = useState(ownership.team ?? '')
  const [shared, setShared] = useState(!!ownership.shared)
  const { teams, separation } = useViewer()
  const choices = [...teams, ...useList('/v1/teams', 'admin:team:read')].map(({ name }) => name)
  const body = { shared, ...(team !== (ownership.team ?? '') && { team: team || null }) }
  const save = () => (definition.kind === 'workflow'
    ? saveResource('/v1/owners/workflow/{namespace}/{name}', { params: { path: definition }, body }, ownership)
    : saveResource('/v1/owners/{kind}/{name}', { params: { path: definition }, body }, ownership))
  return (
    <DialogForm title={`Share ${definition.name}`} send={save}>
      <Picker label="Team" optional options={choices} placeholder={ownership.team ? 'administrators' : ownerOf(ownership)} value={team} onChange={setTeam} hint="The members of this team can change it." />
      <CheckInput checked={shared} onChange={setShared}>Other teams may use it, but not read or change its definition</CheckInput>
      {separation !== 'teams' && <p className="quiet">This takes effect when an administrator turns the separation of teams on.</p>}
    </DialogForm>
  )
}

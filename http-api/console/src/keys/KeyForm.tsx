import { useQuery } from '@tanstack/react-query'
import { useState } from 'react'
import { gateway, read, unwrap } from '../api/gateway'
import { useList } from '../api/lists'
import { usePermissions } from '../api/permissions'
import { DialogForm } from '../forms/dialogs'
import { FieldRow, SelectInput, TextInput } from '../forms/inputs'
import { describeAmount, joinAmount, PERIODS } from '../teams/amounts'
import type { Team } from '../teams/team'
import { parseName, toIdentifier } from '../ui/formValues'
import { Notice } from '../ui/Notice'
import { MultiPicker, Picker } from '../ui/Picker'
import { expiryAfter, LIFETIMES } from './lifetimes'
import { limitHolder } from './limitHolder'
import type { IssuedKey } from './NewKey'
import { parsePermission, usePermissionChoices } from './permissionChoices'

const HOLDERS = [
  { value: 'user', label: 'A person' },
  { value: 'service', label: 'A service' },
  { value: 'agent', label: 'An agent' },
]
const BUILT_IN_ROLES = [
  { value: 'member', description: 'Everything except administration' },
  { value: 'finance-viewer', description: 'Reads the spending of all teams' },
  { value: 'audit-viewer', description: 'Reads everything, and changes nothing' },
  { value: 'admin', description: 'Everything' },
]

/** Creates a key with its team and budget. With `team`, the key is for one of that team's applications. */
export function KeyForm({ team: given, done }: { team?: Team; done: (key: IssuedKey) => void }) {
  const may = usePermissions()
  const [form, setForm] = useState({
    kind: given ? 'service' : 'user',
    name: '',
    team: '',
    money: '',
    period: 'month',
    roles: [] as string[],
    scopes: [] as string[],
    days: 'never',
  })
  const set =
    <K extends keyof typeof form>(key: K) =>
    (value: (typeof form)[K]) =>
      setForm({ ...form, [key]: value })
  const teams = useList('/v1/teams', 'admin:team:read')
  const typed = /^(user|service|agent):(.+)/.exec(form.name.trim())
  const [kind, name] = typed && !given ? [typed[1]!, typed[2]!] : [form.kind, form.name.trim()]
  const team = given ?? (kind === 'agent' ? undefined : teams.find((each) => each.name === form.team))
  const isOfTeam = team && kind === 'service'
  const application = toIdentifier(team ? name.replace(`${team.name}/`, '') : name)
  const principal = isOfTeam ? `service:${team.name}/${application}` : `${kind}:${name}`

  async function create(): Promise<IssuedKey> {
    if (isOfTeam) parseName(given ? 'Application' : 'Name', application)
    else if (!/^[!-~]+$/.test(name)) throw new Error('Fill in “Name”, without spaces or accents.')
    const amount = joinAmount('Budget in US dollars', form.money, form.period)
    // The role external keeps the member default from widening a team's key. The gateway adds it for a lead.
    const roles = team && may('admin:key:write') ? [...new Set([...form.roles, 'external'])] : form.roles
    const scopes = form.scopes.length > 0 ? form.scopes.map(parsePermission) : undefined
    const body = { principal, team: team?.name, roles, scopes, expires: expiryAfter(form.days) }
    // The key comes first, because only it can be taken back without a trace in the team. Nobody has seen its secret yet.
    const key = await unwrap(gateway.POST('/v1/keys', { body }))
    try {
      await limitHolder(principal, team, amount)
    } catch (failure) {
      await unwrap(gateway.DELETE('/v1/keys/{id}', { params: { path: { id: key.id } } })).catch(() => {
        throw new Error(`${(failure as Error).message} The unused key ${key.id} remains. Revoke it in the list.`)
      })
      throw failure
    }
    return { ...key, models: team?.models }
  }

  const current = team?.allowances[principal] ?? (kind === 'user' ? team?.memberBudget : undefined)
  return (
    <DialogForm
      title={given ? `New service key for ${given.name}` : 'New API key'}
      act="Create key"
      send={create}
      done={done}
    >
      {given ? (
        <>
          <p>
            The key uses the team’s models, tools and budget. Every member of the team can read its threads and
            sessions.
          </p>
          <TextInput
            label="Application"
            value={form.name}
            onChange={set('name')}
            hint="Reports show the key’s spending under this name."
          />
        </>
      ) : (
        <FieldRow>
          <Picker label="Holder" options={HOLDERS} value={kind} onChange={(next) => set('kind')(next || kind)} />
          <TextInput label="Name" value={form.name} onChange={set('name')} />
        </FieldRow>
      )}
      {!given && kind !== 'agent' && teams.length > 0 && (
        <Picker
          label="Team"
          optional
          options={teams.map((each) => each.name)}
          value={form.team}
          onChange={set('team')}
          hint={`The key uses this team’s models, tools and budget.${kind === 'user' ? ' The person becomes a member.' : ''}`}
        />
      )}
      <FieldRow>
        <TextInput
          label="Budget in US dollars"
          optional
          kind="number"
          value={form.money}
          onChange={set('money')}
          hint={`It limits all keys with this name.${current ? ` An amount replaces their ${describeAmount(current)}.` : ''}`}
        />
        <SelectInput<string> label="Period" value={form.period} options={PERIODS} onChange={set('period')} />
      </FieldRow>
      {!given && <AccessFields {...form} onRoles={set('roles')} onScopes={set('scopes')} />}
      <Picker
        label="Expires"
        options={LIFETIMES}
        value={form.days}
        onChange={(next) => set('days')(next || form.days)}
      />
      {!team && form.roles.length === 0 && form.scopes.length === 0 && <MemberDefaultWarning />}
    </DialogForm>
  )
}

interface AccessProps {
  roles: string[]
  scopes: string[]
  onRoles: (roles: string[]) => void
  onScopes: (scopes: string[]) => void
}

function AccessFields({ roles, scopes, onRoles, onScopes }: AccessProps) {
  const defined = useList('/v1/roles', 'admin:role:read').map(({ name, description }) => ({
    value: name!,
    description,
  }))
  return (
    <>
      <MultiPicker
        label="Roles"
        optional
        options={[...BUILT_IN_ROLES, ...defined]}
        allowCustom
        values={roles}
        onChange={onRoles}
        hint="A role that is not defined only makes the holder an approver for that role."
      />
      <MultiPicker
        label="Scopes"
        optional
        options={usePermissionChoices()}
        allowCustom
        values={scopes}
        onChange={onScopes}
        hint="Limits the key to these permissions, whatever its roles allow."
      />
    </>
  )
}

function MemberDefaultWarning() {
  const enabled = usePermissions()('admin:role:read')
  const isOn = useQuery({ ...read('/v1/access-settings'), enabled }).data?.memberDefault
  return isOn && <Notice>Without a team, a role or a scope, this key may do everything except administration.</Notice>
}

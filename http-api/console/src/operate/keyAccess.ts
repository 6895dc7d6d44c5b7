import type { Schemas } from '../api/gateway'

type Permission = Schemas['Permission']

export const formatPermission = (permission: Permission) => (typeof permission === 'string' ? permission : permission.namespace && permission.namespace !== '*' ? `${permission.permission} in ${permission.namespace}` : permission.permission)

/** Describes what a key may do, in one line for each of its scopes, the default role and other notices. */
export function describeKeyAccess({ scopes, memberDefault, notice = '' }: Pick<Schemas['Key'], 'scopes' | 'memberDefault' | 'notice'>): string[] {
  // The sentences about the default role end the notice. They are meant for users of the API.
  const other = notice.replace(/The default role member applies.*/, '').trim()
  if (scopes?.length === 0) return ['No permissions, because its list of scopes is empty', other].filter(Boolean)
  return [
    scopes ? `Limited to the scopes ${scopes.map(formatPermission).join(', ')}` : '',
    memberDefault ? (scopes ? 'Member by default, within these scopes' : 'Member by default: everything except administration') : '',
    other,
  ].filter(Boolean)
}

/** Names the models that a key's roles grant, in one line. The list is empty if the roles name no model. */
export function describeModels(key: Pick<Schemas['Key'], 'roles'>, roles: Schemas['Role'][]): string[] {
  const models = roles
    .filter(({ name }) => key.roles.includes(name!))
    .flatMap(({ grants, permissions }) => (grants ?? permissions ?? []).map(formatPermission))
    .flatMap((permission) => /^model:(.+):call$/.exec(permission)?.[1] ?? [])
  return models.length > 0 ? [`Grants the models ${[...new Set(models)].join(', ')}`] : []
}

const MAX_NAMED_PRINCIPALS = 10

/** Describes who loses permissions when the member default is switched off. */
export function describeMemberDefaultLoss(keys: Pick<Schemas['Key'], 'principal' | 'memberDefault'>[]): string {
  const principals = [...new Set(keys.filter(({ memberDefault }) => memberDefault).map(({ principal }) => principal))]
  const more = principals.length - MAX_NAMED_PRINCIPALS
  return [
    'Every API key and SSO user that is a member by default keeps only the permissions of its own roles. A key whose role grants only run:read can no longer call models or tools, and a key without a role loses all access.',
    principals.length > 0 && `This affects keys of ${principals.slice(0, MAX_NAMED_PRINCIPALS).join(', ')}${more > 0 ? ` and ${more} more` : ''}.`,
  ].filter(Boolean).join(' ')
}

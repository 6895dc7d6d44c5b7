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

import { useQuery } from '@tanstack/react-query'
import { allows } from './grants'
import { me } from './reads'

export const useGrants = () => useQuery(me).data?.permissions ?? []

/** Returns a test for the signed-in user's permissions. It allows nothing until they are loaded. */
export function usePermissions(): (required: string) => boolean {
  const grants = useGrants()
  return (required) => allows(grants, required)
}

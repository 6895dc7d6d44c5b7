import { useQuery } from '@tanstack/react-query'
import { allows } from './grants'
import { me } from './reads'

/** Returns a test for the signed-in user's permissions. It allows nothing until they are loaded. */
export function usePermissions(): (required: string) => boolean {
  const grants = useQuery(me).data?.permissions ?? []
  return (required) => allows(grants, required)
}

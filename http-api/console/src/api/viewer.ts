import { useSuspenseQuery } from '@tanstack/react-query'
import { me } from './reads'

/** Returns the signed-in user. The page waits until the user is known. */
export function useViewer() {
  const viewer = useSuspenseQuery(me).data
  return { ...viewer, led: viewer.teams.filter(({ lead }) => lead).map(({ name }) => name), isPerson: viewer.principal.startsWith('user:') }
}

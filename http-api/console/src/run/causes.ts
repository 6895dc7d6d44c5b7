import type { Schemas } from '../api/gateway'
import { formatRequester } from '../pages/decision'

const WAYS = { event: 'an event', schedule: 'a schedule', key: 'a service’s key' }

/** Names the people who caused a run without starting it themselves. It is empty if there are none. */
export function describeCauses(people: Schemas['CausingPeople'] = []): string {
  return people
    .flatMap(({ person, via }) => (via === 'request' ? [] : [`${formatRequester(person)} through ${WAYS[via]}`]))
    .join(' and ')
}

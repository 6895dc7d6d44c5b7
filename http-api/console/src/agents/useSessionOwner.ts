import { useViewer } from '../api/viewer'
import { useAddress } from '../ui/useAddress'

/** Names the owner of a session that is not the user's own. Different owners can have sessions of the same name. */
export interface SessionOwner { owner?: string; onBehalfOf?: string }

/** A link from a run has the stored name of a session, which is `NAME~PRINCIPAL` or `NAME~END_USER@PRINCIPAL`. */
const STORED_NAME = /^[^~]*~(?:([^:]+)@)?([^:@]+:.*)$/

/** Returns the owner of the session that the page shows, as the query of a request. */
export function useSessionOwner(): SessionOwner {
  const [address] = useAddress(['session', 'owner', 'onBehalfOf'])
  const [, onBehalfOf = address.onBehalfOf, owner = address.owner] = STORED_NAME.exec(address.session ?? '') ?? []
  return useViewer().principal === owner && !onBehalfOf ? {} : { owner, onBehalfOf }
}

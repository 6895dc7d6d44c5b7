import { useState } from 'react'
import { ApiError, type Schemas } from '../api/gateway'
import { deleteResource, type Seen } from '../api/save'
import { CheckInput } from '../forms/inputs'
import { DeleteDialog } from '../ui/DeleteDialog'
import { Notice } from '../ui/Notice'
import { joinWords } from '../workflow/names'

/** Deletes a role after naming its holders. If the gateway objects that somebody would gain rights, the user can confirm that separately. */
export function DeleteRole({ role, keys }: { role: Schemas['Role']; keys: Schemas['Key'][] }) {
  const { name = '', members = [] } = role
  const [objected, setObjected] = useState(false)
  const [confirm, setConfirm] = useState(false)
  const holders = [...new Set([...keys.filter(({ roles }) => roles.includes(name)).map(({ principal }) => principal), ...members])]

  async function remove(seen: Seen) {
    try {
      await deleteResource('/v1/roles/{name}', { params: { path: { name }, query: confirm ? { confirm } : {} } }, seen)
    } catch (error) {
      setObjected(error instanceof ApiError && error.problem.status === 409)
      throw error
    }
  }

  return (
    <DeleteDialog kind="role" name={name} resource={role} remove={remove}>
      {holders.length > 0 && <Notice>{joinWords(holders)} will lose the permissions of this role.</Notice>}
      {objected && <CheckInput checked={confirm} onChange={setConfirm}>Delete it although that gives somebody more rights</CheckInput>}
    </DeleteDialog>
  )
}

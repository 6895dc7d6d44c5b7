import { useSuspenseQuery } from '@tanstack/react-query'
import { Navigate } from '@tanstack/react-router'
import { useState } from 'react'
import { read } from '../api/gateway'
import { Button, ButtonLink } from '../ui/Button'
import { Card } from '../ui/Table'
import { findProgress, STEPS } from './progress'
import { skip, useInventory } from './useInventory'

/** Sends the administrator of an empty gateway to the set-up, and otherwise offers it until a model has answered. */
export function SetupPrompt() {
  const [hidden, hide] = useState(false)
  const progress = findProgress(useInventory())
  const workflows = useSuspenseQuery(read('/v1/workflows', { query: { limit: 1 } })).data.items
  const done = STEPS.filter((step) => progress[step]).length
  if (hidden || progress.call) return null
  if (workflows.length === 0 && STEPS.every((step) => step === 'model' || !progress[step])) return <Navigate to="/setup" replace />
  return (
    <Card title="Finish the set-up" lead={`${done} of ${STEPS.length} steps are done. No model has answered a call yet.`} actions={<>
      <Button look="quiet" onPress={() => { skip(); hide(true) }}>Skip</Button>
      <ButtonLink look="main" href="/setup">Continue the set-up</ButtonLink>
    </>}>{null}</Card>
  )
}

import { useSuspenseQuery } from '@tanstack/react-query'
import { useState } from 'react'
import { DialogButton } from '../forms/dialogs'
import { IssuedKeyCard } from '../keys/IssuedKeyCard'
import type { IssuedKey } from '../keys/NewKey'
import { ModelTable } from '../models/ModelTable'
import { NoModels } from '../models/NoModels'
import { ownModels } from '../models/ownModels'
import { ButtonLink } from '../ui/Button'
import { Card } from '../ui/Table'
import { PersonalKeyForm } from './PersonalKeyForm'

/** Leads a person to a call, in the playground or with a personal key. */
export function GetStarted() {
  const models = useSuspenseQuery(ownModels).data
  const [issued, setIssued] = useState<IssuedKey>()
  if (models.length === 0) return <Card title="Your models"><NoModels /></Card>
  return (
    <>
      <IssuedKeyCard issued={issued} hide={() => setIssued(undefined)} />
      <Card title="Your models" lead="Prices are in US dollars per million tokens." actions={<>
        <ButtonLink href="/playground">Open the playground</ButtonLink>
        <DialogButton button="New personal key …" look="main"><PersonalKeyForm done={setIssued} /></DialogButton>
      </>}>
        <ModelTable models={models} firstRows={6} />
      </Card>
    </>
  )
}

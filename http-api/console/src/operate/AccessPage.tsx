import { useState } from 'react'
import { usePermissions } from '../api/permissions'
import { DialogButton } from '../forms/dialogs'
import { IssuedKeyCard } from '../keys/IssuedKeyCard'
import { KeyForm } from '../keys/KeyForm'
import { KeyTable } from '../keys/KeyTable'
import type { IssuedKey } from '../keys/NewKey'
import { Page } from '../ui/Shell'
import { Card } from '../ui/Table'

export default function AccessPage() {
  const mayWrite = usePermissions()('admin:key:write')
  const [issued, setIssued] = useState<IssuedKey>()
  return (
    <Page title="Keys" lead="A key that you create here can have a team, a budget and any roles. People create their own keys, and leads those of their team’s applications."
      actions={mayWrite && <DialogButton button="New key …" look="main"><KeyForm done={setIssued} /></DialogButton>}>
      <IssuedKeyCard issued={issued} hide={() => setIssued(undefined)} />
      <Card title="API keys"><KeyTable mayWrite={mayWrite} onRotated={setIssued} /></Card>
    </Page>
  )
}

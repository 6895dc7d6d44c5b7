import { MoreFields } from '../forms/inputs'
import { Button } from '../ui/Button'
import { Card } from '../ui/Table'
import { ClientSnippets } from './ClientSnippets'
import { NewKey, type IssuedKey } from './NewKey'

/** Shows a new key once, with the settings for each client. */
export function IssuedKeyCard({ issued, hide }: { issued: IssuedKey | undefined; hide: () => void }) {
  return issued && (
    <Card key={issued.id} title="New API key" actions={<Button look="quiet" onPress={hide}>Hide</Button>}>
      <NewKey issued={issued} />
      <MoreFields title="Use it in a client" open={!!issued.models}><ClientSnippets secret={issued.secret} models={issued.models} /></MoreFields>
    </Card>
  )
}

import type { Schemas } from '../api/gateway'
import { saveResource, type Seen } from '../api/save'
import { BoundDuration, BoundLines } from '../forms/boundInputs'
import type { Draft } from '../forms/draft'
import { ResourceDialog } from '../forms/ResourceDialog'

const save = (name: string, body: Draft, seen: Seen | undefined) => saveResource('/v1/knowledge/{name}', { params: { path: { name } }, body }, seen)

/** Creates a knowledge base, or edits the sources that it reads by itself. */
export function KnowledgeForm({ knowledge, created }: { knowledge?: Schemas['Knowledge']; created?: (name: string) => void }) {
  return (
    <ResourceDialog noun="knowledge base" resource={knowledge} look={knowledge ? 'plain' : 'main'} initial={knowledge?.sources ?? {}}
      save={save} done={(_, name) => created?.(name)}>
      <p className="quiet">You can upload documents on its page. The gateway can also read these sources and keep them up to date.</p>
      <BoundLines at="/urls" label="URLs" hint="Enter one on each line." />
      <BoundLines at="/folders" label="Folders on the server" hint="Enter one on each line. The setting signalbox.runtime.memories.folders must allow them." />
      <BoundDuration at="/every" label="Read them again every" fallback="PT10M" options={['PT1M', 'PT1H', 'PT6H', 'PT24H']} />
    </ResourceDialog>
  )
}

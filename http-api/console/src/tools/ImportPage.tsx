import { useMutation, useQuery, useSuspenseQuery } from '@tanstack/react-query'
import { useParams } from '@tanstack/react-router'
import { useId, useState } from 'react'
import { gateway, read, unwrap, type Schemas } from '../api/gateway'
import { SelectInput, TextInput } from '../forms/inputs'
import { Button } from '../ui/Button'
import { Page } from '../ui/Shell'
import { Card } from '../ui/Table'
import { Failure } from './fields'
import { SCHEMES } from './OwnToolForms'
import { ServiceForm, type DocumentSource } from './ServiceForm'
import css from './Tools.module.css'

type Service = Schemas['OpenApiService']

export default function ImportPage() {
  const { name } = useParams({ strict: false }) as { name?: string }
  return name === undefined ? <DocumentImport /> : <StoredService key={name} name={name} />
}

function StoredService({ name }: { name: string }) {
  return <DocumentImport stored={useSuspenseQuery({ ...read('/v1/openapi-services/{name}', { path: { name } }), gcTime: 0 }).data} />
}

/** Reads a file as UTF-8, or as UTF-16 if it begins with that byte order mark. */
async function readText(file: File): Promise<string> {
  const bytes = new Uint8Array(await file.arrayBuffer())
  const encoding = bytes[0] === 0xff ? 'utf-16le' : bytes[0] === 0xfe ? 'utf-16be' : 'utf-8'
  try {
    return new TextDecoder(encoding, { fatal: true }).decode(bytes)
  } catch {
    throw new Error(`${file.name} is not text in UTF-8 or UTF-16. Save it as UTF-8.`)
  }
}

function DocumentImport({ stored }: { stored?: Service }) {
  const fileId = useId()
  const [url, setUrl] = useState(stored?.url ?? '')
  const [placement, setPlacement] = useState({ scheme: stored?.scheme ?? '', keyName: stored?.keyName ?? '' })
  // The number tells one reading of a document from the next, without a large document in the query's key.
  const [loaded, setLoaded] = useState<{ number: number; source: DocumentSource } | undefined>(stored && { number: 0, source: { url: stored.url } })
  const load = useMutation({
    mutationFn: async (file?: File): Promise<DocumentSource> => (file ? { document: await readText(file) } : { url: url.trim() }),
    onSuccess: (source) => setLoaded({ number: Date.now(), source }),
  })
  const needsName = placement.scheme === 'header' || placement.scheme === 'query'
  const scheme = placement.scheme === '' ? {} : { scheme: placement.scheme as Service['scheme'], keyName: needsName ? placement.keyName || 'X-API-Key' : undefined }
  const preview = useQuery({
    queryKey: ['openapi-preview', stored?.name, loaded?.number, placement.scheme], enabled: !!loaded, staleTime: 'static', gcTime: 0, retry: false,
    placeholderData: (previous, query) => (query?.queryKey[2] === loaded?.number ? previous : undefined),
    queryFn: () => unwrap(gateway.POST('/v1/openapi-services/preview', { body: { name: stored?.name, tools: stored?.tools, ...scheme, ...loaded?.source } })),
  })
  return (
    <Page title={stored ? `Update ${stored.name}` : 'Import an OpenAPI service'} lead="Choose the operations of an OpenAPI document that agents and workflows may call.">
      <Card title="Document" lead={preview.data ? `${preview.data.title} ${preview.data.version}` : 'OpenAPI 2.0, 3.0 or 3.1, in JSON or YAML.'}>
        <form className={css.form} onSubmit={(event) => { event.preventDefault(); load.mutate(undefined) }}>
          <div>
            <label htmlFor={fileId}>{stored ? 'Upload a new version' : 'Upload a file'}</label>
            <input id={fileId} type="file" accept=".json,.yaml,.yml" onChange={({ target }) => target.files?.[0] && load.mutate(target.files[0])} />
          </div>
          <div className={css.secret}>
            <TextInput label="Or download it from a URL" value={url} onChange={setUrl} placeholder="https://api.example.com/openapi.json" />
            <Button type="submit" isDisabled={url.trim() === ''}>Load</Button>
          </div>
          {preview.isFetching && <p role="status" className="quiet">Reading the document …</p>}
          <Failure error={load.error ?? preview.error} />
        </form>
      </Card>
      {loaded && preview.data && (
        <ServiceForm key={loaded.number} stored={stored} preview={preview.data} source={loaded.source} scheme={scheme}>
          <SelectInput label="Send the secret as" value={placement.scheme} options={{ '': 'The document specifies', ...SCHEMES }}
            onChange={(next) => setPlacement({ scheme: next, keyName: placement.keyName || 'X-API-Key' })} />
          {needsName && <TextInput label="Header or parameter" value={placement.keyName} onChange={(keyName) => setPlacement({ ...placement, keyName })} />}
        </ServiceForm>
      )}
    </Page>
  )
}

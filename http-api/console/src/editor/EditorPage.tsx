import { useSuspenseQuery } from '@tanstack/react-query'
import { useParams } from '@tanstack/react-router'
import { useState } from 'react'
import { ButtonLink } from '../ui/Button'
import { Page } from '../ui/Shell'
import { source, versions } from './calls'
import { draftOf } from './draft'
import { Editor } from './Editor'

export default function EditorPage() {
  const { namespace, name } = useParams({ strict: false }) as { namespace: string; name: string }
  return <Opened key={`${namespace}/${name}`} namespace={namespace} name={name} />
}

/** Opens the user's draft if there is one, and otherwise the latest version. */
function Opened({ namespace, name }: { namespace: string; name: string }) {
  const [draft] = useState(() => draftOf(namespace, name))
  const newest = useSuspenseQuery({ ...versions(namespace, name), refetchInterval: 20_000 }).data[0]?.version ?? null
  const [version] = useState(draft ? draft.base : newest)
  const { data: text } = useSuspenseQuery(source(namespace, name, version))
  if (!draft && version === null) {
    return <Page title="Workflow not found" lead="It may have been deleted, or you may not have access to it." actions={<><ButtonLink href="/workflows">All workflows</ButtonLink><ButtonLink look="main" href="/workflows/new">New workflow</ButtonLink></>}>{null}</Page>
  }
  return <Editor namespace={namespace} name={name} newest={newest} published={version === null ? null : { version, text }} begun={draft?.text ?? text} />
}

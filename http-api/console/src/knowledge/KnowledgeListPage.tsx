import { Link, useNavigate } from '@tanstack/react-router'
import { gateway, unwrap } from '../api/gateway'
import { useGrants } from '../api/permissions'
import { usePages } from '../operate/usePages'
import { isUseOnly, linkUnlessShared, ownerColumn } from '../teams/Ownership'
import { Page } from '../ui/Shell'
import { StatusBadge } from '../ui/StatusBadge'
import { Card, Table } from '../ui/Table'
import { countOf } from '../ui/quantities'
import { KnowledgeForm } from './KnowledgeForm'

export default function KnowledgeListPage() {
  const { rows, ready, more } = usePages(['/v1/knowledge'], (cursor, signal) => unwrap(gateway.GET('/v1/knowledge', { params: { query: { cursor } }, signal })))
  const navigate = useNavigate()
  // A grant may be limited to some names, so any grant that can write memory offers the form.
  const mayCreate = useGrants().some(({ permission }) => /^(\*|memory:)/.test(permission) && /(\*|write)$/.test(permission))
  return (
    <Page title="Knowledge" lead="A knowledge base holds documents that agents can search."
      actions={mayCreate && <KnowledgeForm created={(name) => void navigate({ to: '/knowledge/$name', params: { name } })} />}>
      <Card title="All knowledge bases">
        <Table label="Knowledge bases" rows={rows} of={({ name }) => name} more={more}
          empty={ready ? `No knowledge bases yet.${mayCreate ? ' Select “New knowledge base” to create one.' : ''}` : 'Loading …'} columns={[
            { name: 'Name', show: (base) => linkUnlessShared(base, <Link to="/knowledge/$name" params={{ name: base.name }}>{base.name}</Link>) },
            ownerColumn(),
            { name: 'Documents', show: (base) => !isUseOnly(base) && base.documentCount.toLocaleString('en') },
            { name: 'Passages', show: (base) => !isUseOnly(base) && base.passageCount.toLocaleString('en') },
            { name: 'Problems', show: (base) => !isUseOnly(base) && (base.failedCount > 0
              ? <StatusBadge state="caution" word={`${countOf(base.failedCount, 'document')} not read`} small />
              : <span className="quiet">None</span>) },
          ]} />
      </Card>
    </Page>
  )
}

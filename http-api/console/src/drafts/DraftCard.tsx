import { useQuery } from '@tanstack/react-query'
import { useState, type ReactNode } from 'react'
import type { Schemas } from '../api/gateway'
import { useGrants, usePermissions } from '../api/permissions'
import { mayEvaluate } from '../evaluations/access'
import { EvaluateForm } from '../evaluations/EvaluateForm'
import { shortDigest } from '../evaluations/report'
import { ActionDialog } from '../forms/ActionDialog'
import { DialogButton } from '../forms/dialogs'
import { MarkedText } from '../replay/MarkedText'
import { FocusTarget } from '../ui/FocusTarget'
import { Notice, SaveWarnings } from '../ui/Notice'
import { countOf } from '../ui/quantities'
import { Card, Table } from '../ui/Table'
import { moment } from '../ui/time'
import { formatPrincipal, heading } from '../workflow/names'
import { discardDraft, draftQuery, publishDraft, writePermission, type Owner } from './api'
import { RequirementList } from './RequirementList'
import { nextRequirement } from './requirements'

type Draft = Schemas['Draft']

/** Shows the draft of an agent or a crew, if it has one, with the steps that lead to publishing it. `edit` returns its edit button. */
export default function DraftCard({ owner, isNew, edit }: { owner: Owner; isNew: boolean; edit?: (draft: Draft) => ReactNode }) {
  const { data: draft, error } = useQuery(draftQuery(owner))
  const [published, setPublished] = useState<unknown>()
  const [isDiscarded, setDiscarded] = useState(false)
  const may = usePermissions()
  const grants = useGrants()
  if (error && !draft) return <Notice>The draft could not be loaded. {error.message}</Notice>
  if (!draft) {
    if (isDiscarded) return <Notice tone="success"><FocusTarget>The draft was discarded.</FocusTarget></Notice>
    return !!published && <>
      <Notice tone="success"><FocusTarget>The draft is now live as version {(published as { version: string }).version}.</FocusTarget></Notice>
      <SaveWarnings saved={published} />
    </>
  }
  const { author, updatedAt, digest, publishable, requirements = [], detail = '' } = draft
  const changes = draft.changes.filter(({ from, to }) => from !== undefined || to !== '')
  const isExplainedBelow = requirements.some((it) => it.detail && detail.includes(it.detail))
  const runnable = requirements.filter((it) => mayEvaluate(grants, it))
  const liveState = isNew ? `The ${owner.kind} does not exist until you publish.` : `The live ${owner.kind} stays as it is until you publish.`
  // The digest is the key of the dialog that publishes, so that it closes if another user changes the draft.
  return (
    <Card title="Draft" lead={`Draft ${shortDigest(digest)} was saved by ${formatPrincipal(author)}, ${moment(updatedAt)}. ${liveState}`} actions={may(writePermission(owner)) && <>
      <ActionDialog button="Discard …" title="Discard the draft?" act="Discard" stop resource={draft} send={(_, seen) => discardDraft(owner, seen)} done={() => setDiscarded(true)}>
        <p>{isNew ? `The ${owner.kind} has no live version, so its whole definition is lost.` : `Its changes are lost. The live ${owner.kind} stays as it is.`}</p>
      </ActionDialog>
      {edit?.(draft)}
      {mayEvaluate(grants, owner) && (
        <DialogButton button="Run against a suite …" look={publishable ? 'plain' : 'main'}><EvaluateForm draft={owner} requirements={runnable} first={nextRequirement(runnable)} /></DialogButton>
      )}
      {publishable && (
        <ActionDialog key={`publish ${digest}`} button="Publish …" look="main" title="Publish the draft?" act="Publish" send={() => publishDraft(owner, digest)}
          done={(saved) => { setDiscarded(false); setPublished(saved) }}>
          <p>The draft becomes the {isNew ? 'live' : 'next'} version of {owner.name} and takes effect at once. It has {countOf(changes.length, 'change')}.</p>
        </ActionDialog>
      )}
    </>}>
      <SaveWarnings saved={{ name: 'The draft', warnings: draft.warnings }} />
      {(!publishable || requirements.length > 0) && (
        <Notice tone={publishable ? 'success' : 'warning'}>
          <p>{publishable ? 'The draft can be published.' : <><b>The draft cannot be published yet.</b> {!isExplainedBelow && detail}</>}</p>
        </Notice>
      )}
      {requirements.length > 0 && <RequirementList owner={owner} requirements={requirements} />}
      <Table label="Changes of the draft" rows={changes} of={({ pointer }) => pointer} empty="The draft is the same as the live version." columns={[
        { name: 'Field', show: ({ pointer }) => describeField(pointer) },
        { name: 'Live', show: ({ from, to }) => <ChangedValue value={from} other={to} /> },
        { name: 'Draft', show: ({ from, to }) => <ChangedValue value={to} other={from} /> },
      ]} />
    </Card>
  )
}

/** Names a field by its JSON pointer, and counts the items of a list from 1, as the forms do. */
const describeField = (pointer: string) =>
  pointer.split('/').slice(1).map((part) => (/^\d+$/.test(part) ? Number(part) + 1 : heading(part.replaceAll('~1', '/').replaceAll('~0', '~')))).join(', ')

function format(value: unknown): string {
  if (Array.isArray(value) && value.length > 0 && value.every((item) => typeof item === 'string')) return value.join('\n')
  return typeof value === 'string' ? value : JSON.stringify(value, null, 2) ?? ''
}

const ChangedValue = ({ value, other }: { value: unknown; other: unknown }) =>
  (value === undefined ? <span className="quiet">Not set</span> : <MarkedText exact text={format(value)} other={format(other)} />)

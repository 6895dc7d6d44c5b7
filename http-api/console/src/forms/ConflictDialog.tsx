import { useQuery } from '@tanstack/react-query'
import { Heading } from 'react-aria-components'
import type { Conflict } from '../api/conflict'
import { read } from '../api/gateway'
import type { FieldChange } from '../api/merge'
import { usePermissions } from '../api/permissions'
import { Button } from '../ui/Button'
import { StatusBadge } from '../ui/StatusBadge'
import { moment } from '../ui/time'
import { Value } from '../ui/Value'
import { formatPrincipal, heading } from '../workflow/names'
import { ModalDialog } from './dialogs'
import css from './Forms.module.css'

const AUDIT_ATTEMPTS = 5

/** Shows the change that somebody else has made first, and asks whether to go on. The form below it keeps its input. */
export default function ConflictDialog({ answer, ...conflict }: Conflict & { answer: (goesOn: boolean) => void }) {
  const { name, current, changes } = conflict
  const author = useAuthor(conflict)
  const time = current?.updatedAt ?? current?.createdAt
  const { outcome, act, loses } = describeChoice(conflict)
  return (
    <ModalDialog onClose={() => answer(false)}>
      <div className={css.fields}>
        <Heading slot="title">
          {name || 'This'} was {current ? 'changed' : 'deleted'} in the meantime
        </Heading>
        {current && (
          <p>
            {author ? formatPrincipal(author) : 'Somebody else'} saved a change{time && `, ${moment(time)}`}.
            {changes.length === 0 && ' It changed nothing that can be shown here.'}
          </p>
        )}
        {changes.map((change, i) => (
          <ChangedField key={i} {...change} />
        ))}
        <p>{outcome}</p>
      </div>
      <footer>
        <Button look="quiet" onPress={() => answer(false)}>
          Cancel
        </Button>
        <Button look={loses ? 'stop' : 'main'} onPress={() => answer(true)}>
          {act}
        </Button>
      </footer>
    </ModalDialog>
  )
}

function describeChoice({ current, changes, deletes }: Conflict) {
  if (deletes) return { outcome: 'If you delete it, this change is lost too.', act: 'Delete anyway', loses: true }
  if (!current) return { outcome: 'If you save, it is created again.', act: 'Create it again', loses: false }
  if (changes.length === 0) return { outcome: 'Your save may replace that change.', act: 'Save anyway', loses: true }
  return changes.some(({ isReplaced }) => isReplaced)
    ? {
        outcome:
          'Where you have both changed the same thing, your value replaces theirs. Their other changes are kept.',
        act: 'Replace their change',
        loses: true,
      }
    : { outcome: 'Your change does not touch this, so both can be kept.', act: 'Save both changes', loses: false }
}

/** Finds the entry of exactly this version in the audit log, which may take a moment to list it. */
function useAuthor({ target, current }: Conflict): string | undefined {
  const mayRead = usePermissions()('admin:audit:read')
  const find = (page?: { items: { actor: string; detail?: Record<string, unknown> }[] }) =>
    page?.items.find(
      ({ detail }) => (detail?.detail as Record<string, string> | undefined)?.['new.version'] === current?.version,
    )?.actor
  const { data } = useQuery({
    ...read('/v1/audit', { query: { target, result: 'done', limit: 10 } }),
    enabled: mayRead && !!current?.version,
    gcTime: 0,
    refetchInterval: ({ state }) => !find(state.data) && state.dataUpdateCount < AUDIT_ATTEMPTS && 1_000,
  })
  return current?.author ?? find(data)
}

function ChangedField({ path, before, after, isList, isReplaced }: FieldChange) {
  const rows = isList
    ? [
        ...(before as unknown[]).map((value) => ({ label: 'Removed', value })),
        ...(after as unknown[]).map((value) => ({ label: 'Added', value })),
      ]
    : [
        { label: 'Before', value: before },
        { label: 'Now', value: after },
      ]
  return (
    <section className={css.item}>
      <h3 className={css.changedField}>
        {path.map(heading).join(', ')} {isReplaced && <StatusBadge small state="caution" word="You changed this too" />}
      </h3>
      <dl className={css.change}>
        {rows.map(({ label, value }, i) => (
          <div key={i}>
            <dt>{label}</dt>
            <dd>
              <Value value={value} whole />
            </dd>
          </div>
        ))}
      </dl>
    </section>
  )
}

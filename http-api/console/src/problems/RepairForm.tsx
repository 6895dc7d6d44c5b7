import { useQuery } from '@tanstack/react-query'
import { useState } from 'react'
import { gateway, read, unwrap } from '../api/gateway'
import { usePermissions } from '../api/permissions'
import { DialogButton, DialogForm } from '../forms/dialogs'
import { CheckInput, SelectInput } from '../forms/inputs'
import { Notice } from '../ui/Notice'
import { countOf } from '../ui/quantities'
import { Table } from '../ui/Table'
import type { Problem } from './describe'
import { applyChoice, isSelectable, summarizePreview, type Preview } from './preview'
import css from './Problems.module.css'
import { RepairRuns } from './RepairRuns'

/** Previews a repair, and then starts it. */
export function RepairButton({ problem }: { problem: Problem }) {
  const look = problem.unfinishedRuns ? 'main' : 'plain'
  return (
    <DialogButton button="Repair …" look={look} size="large">
      <RepairForm problem={problem} />
    </DialogButton>
  )
}

function RepairForm({ problem }: { problem: Problem }) {
  const { id, subject, subjects = [] } = problem
  const [version, setVersion] = useState('')
  const [resendUnknown, setResendUnknown] = useState(false)
  const versions = useVersions(subject)
  const [changed, setChanged] = useState<ReadonlySet<string>>(new Set())
  const send = (options: { dryRun?: boolean; include?: string[]; exclude?: string[] }) =>
    unwrap(
      gateway.POST('/v1/problems/{id}/repair', {
        params: { path: { id } },
        body: { ...options, resendUnknown, workflowVersion: version || undefined },
      }),
    )
  const preview = useQuery({
    queryKey: ['repair-preview', id, version, resendUnknown],
    queryFn: async () => (await send({ dryRun: true })) as Preview,
    staleTime: 'static',
    gcTime: 0,
    retry: false,
  })
  const planned = preview.data?.runs ?? []
  const { runs, include, exclude } = applyChoice(planned, changed)
  const count = summarizePreview({ runs, total: preview.data?.total ?? 0 }).repairable
  // A new preview can have other defaults, which a person's changes would turn into their opposite.
  const resetting =
    <T,>(set: (value: T) => void) =>
    (value: T) => {
      setChanged(new Set())
      set(value)
    }
  const toggle = (run: string) =>
    setChanged(new Set(changed.has(run) ? [...changed].filter((it) => it !== run) : [...changed, run]))
  return (
    <DialogForm
      title="Repair the affected runs"
      act={count > 0 ? `Repair ${countOf(count, 'run')}` : 'Repair'}
      ready={count > 0}
      send={() => send({ include, exclude })}
    >
      {preview.data?.total !== 0 && (
        <p>
          Remove the cause first. The repair tries one run and then the others, and it stops if the failure returns.
        </p>
      )}
      {versions.length > 1 && subjects.length <= 1 && (
        <SelectInput
          label="Version"
          none="Keep each run’s version"
          options={versions}
          value={version}
          onChange={resetting(setVersion)}
        />
      )}
      <div className={css.stack} aria-live="polite">
        {preview.isPending && <p className="quiet">Checking what would be sent again …</p>}
        {preview.error && <Notice tone="failure">{preview.error.message}</Notice>}
        {preview.data && <RepairPlan preview={{ ...preview.data, runs }} />}
      </div>
      {planned.length > 0 && (
        <RepairRuns
          problem={problem}
          planned={planned}
          chosen={new Set(runs.filter(({ action }) => action !== 'skip').map(({ run }) => run))}
          onToggle={toggle}
        />
      )}
      {(resendUnknown || !planned.every(isSelectable)) && (
        <CheckInput checked={resendUnknown} onChange={resetting(setResendUnknown)}>
          Also send writes whose outcome is unknown. I have checked that they had no effect.
        </CheckInput>
      )}
    </DialogForm>
  )
}

/** Returns the versions to which the runs of a workflow or crew can move. */
function useVersions(subject: Problem['subject']): string[] {
  const [namespace = '', name = ''] = subject.kind === 'crew' ? ['crews', subject.name] : subject.name.split('/')
  const enabled = usePermissions()('run:migrate') && ['workflow', 'crew'].includes(subject.kind)
  const query = read('/v1/workflows/{namespace}/{name}', { path: { namespace, name }, query: { limit: 500 } })
  return useQuery({ ...query, enabled }).data?.items.map(({ version }) => version) ?? []
}

function RepairPlan({ preview }: { preview: Preview }) {
  const { total, excluded, compared, runs } = preview
  const { continued, reread, keptWrites, sends } = summarizePreview(preview)
  return (
    <>
      {total === 0 && <p>There is no failed run that you can retry.</p>}
      {runs.length < total && (
        <Notice>
          This preview covers {runs.length.toLocaleString('en')} of {countOf(total, 'run')}. The repair checks the
          others in the same way.
        </Notice>
      )}
      {continued > 0 && (
        <p>
          <b>{countOf(continued, 'run')}</b> will continue from the failed step.
        </p>
      )}
      {reread > 0 && (
        <p>
          <b>{countOf(reread, 'run')}</b> will go back to an earlier step and read its data again.
        </p>
      )}
      {keptWrites > 0 && <p>{countOf(keptWrites, 'earlier write')} took effect and will not be repeated.</p>}
      {continued + reread > 0 && (
        <Table
          label="Calls that will be sent again"
          rows={sends}
          of={({ key }) => key}
          empty="No earlier call will be sent again."
          columns={[
            { name: 'Sent again', wraps: true, show: ({ target }) => target },
            { name: 'Effect', show: ({ writes }) => (writes ? 'Writes' : 'Only reads') },
            { name: 'Calls', figures: true, show: ({ count }) => count.toLocaleString('en') },
          ]}
        />
      )}
      {compared === false && <Notice>Some later runs were not searched for equal writes.</Notice>}
      {excluded > 0 && (
        <Notice>
          The repair does not cover {countOf(excluded, 'other run')}. It never sends chats, jobs or single calls again,
          nor runs that have finished, are under way or that you may not retry. Use the list of customers to follow up.
        </Notice>
      )}
    </>
  )
}

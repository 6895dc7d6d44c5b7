import { useQuery } from '@tanstack/react-query'
import { useNavigate, useParams } from '@tanstack/react-router'
import { useState } from 'react'
import { stringify } from 'yaml'
import { ApiError, gateway, unwrap, type Schemas } from '../api/gateway'
import { usePermissions } from '../api/permissions'
import { isStale, precondition, type Seen } from '../api/save'
import { draftQuery, saveDraft, useRequiredSuite } from '../drafts/api'
import { Diff } from '../editor/Diff'
import { ActionDialog } from '../forms/ActionDialog'
import { definitionOf } from '../forms/draft'
import { usePages } from '../operate/usePages'
import { Button, ButtonLink } from '../ui/Button'
import { SaveWarnings } from '../ui/Notice'
import { Page } from '../ui/Shell'
import { Toolbar } from '../ui/Table'
import { moment } from '../ui/time'
import { formatPrincipal, heading } from '../workflow/names'
import css from '../workflows/Lists.module.css'

/** Compares the versions of an agent and restores an earlier one. */
export default function AgentVersionsPage() {
  const { name } = useParams({ strict: false }) as { name: string }
  const { rows: versions, more } = usePages(['/v1/agents/{name}/versions', name], (cursor, signal) =>
    unwrap(gateway.GET('/v1/agents/{name}/versions', { params: { path: { name }, query: { cursor } }, signal })))
  const [selected, select] = useState<string>()
  const [saved, setSaved] = useState<unknown>()
  const shown = versions.find(({ version }) => version === selected) ?? versions[0]
  const current = versions.find((version) => version.current)
  return (
    <Page title={`Versions of ${heading(name)}`} lead={shown && (current ? `New messages use version ${current.version}. Each saved change adds a version.` : 'This agent was deleted. Roll back to restore it.')}
      actions={current && <ButtonLink href={`/agents/${name}`}>Open the agent</ButtonLink>}>
      <SaveWarnings saved={saved} />
      {shown && (
        <div className={css.compare}>
          <nav aria-label="Versions" className={css.versions}>
            {versions.map(({ version, createdAt, author }) => (
              <a key={version} href={`#${version}`} aria-current={version === shown.version || undefined}
                onClick={(event) => { event.preventDefault(); select(version) }}>
                Version {version}<span>{author && `${formatPrincipal(author)}, `}{moment(createdAt)}</span>
              </a>
            ))}
            {more && <Button look="quiet" onPress={more}>Show more</Button>}
          </nav>
          <Comparison key={shown.version} shown={shown} versions={versions} restored={(agent) => { setSaved(agent); select(undefined) }} />
        </div>
      )}
    </Page>
  )
}

type Version = Schemas['AgentVersion']

interface ComparisonProps { shown: Version; versions: Version[]; restored: (agent: unknown) => void }

function Comparison({ shown, versions, restored }: ComparisonProps) {
  const { name, version } = shown
  const others = versions.filter((other) => other !== shown)
  // An earlier version is compared with the current one, so the page shows what a roll-back would change.
  const [base, setBase] = useState(others[0]?.version ?? '')
  const [before, after] = [others.find((other) => other.version === base), shown].map(toYaml)
  const navigate = useNavigate()
  const may = usePermissions()
  const required = useRequiredSuite({ kind: 'agent', name }).data
  const draft = useQuery(draftQuery({ kind: 'agent', name })).data ?? undefined
  async function rollBack(_: unknown, live: Seen<Version> | undefined) {
    // A deleted agent has no live version.
    const headers = precondition(live)
    return unwrap(gateway.POST('/v1/agents/{name}/rollback', { params: { path: { name } }, body: { version }, headers })).catch((error: unknown) => {
      if (!isStale(error)) throw error
      throw new ApiError({ ...(error as ApiError).problem, detail: 'Somebody else has changed the agent in the meantime. Cancel to see that version first.' })
    })
  }
  return (
    <section className={css.detail} aria-label={`Version ${version}`}>
      <header>
        <h2>{base ? `Changes from version ${base} to version ${version}` : `Version ${version}`}</h2>
        {!shown.current && (
          <div className={css.tools}>
            {may('agent:write') && versions.some(({ current }) => current) && (
              <ActionDialog button="Save as draft …" title={`Save version ${version} as the draft?`} act="Save as draft"
                resource={draft} send={(_, seen) => saveDraft({ kind: 'agent', name }, toDefinition(shown), seen)} done={() => void navigate({ to: '/agents/$name', params: { name } })}>
                <p>You can then run it against a suite and publish it. It replaces the agent’s draft, if there is one.</p>
              </ActionDialog>
            )}
            <ActionDialog button="Roll back …" look="plain" title={`Roll back to version ${version}?`} act="Roll back" resource={versions.find(({ current }) => current)} send={rollBack} done={restored}>
              <p>This definition is saved as a new version and takes effect at once. The other versions are kept.</p>
              {required && <p>It must have passed the suite {required.suite} as that is now. If it has not, select “Save as draft” and run it against the suite.</p>}
            </ActionDialog>
          </div>
        )}
      </header>
      <Toolbar>
        <div>
          <label htmlFor="base-version">Compare with</label>
          <select id="base-version" value={base} onChange={({ target }) => setBase(target.value)}>
            {others.map((other) => <option key={other.version} value={other.version}>Version {other.version}</option>)}
            <option value="">Nothing (show all)</option>
          </select>
        </div>
      </Toolbar>
      {before === after ? <p>The two versions are identical.</p> : <Diff before={before!} after={after!} />}
    </section>
  )
}

const toDefinition = ({ author: _author, current: _current, ...agent }: Version) => definitionOf(agent)

const toYaml = (version: Version | undefined): string => (version ? stringify(toDefinition(version), { lineWidth: 0, sortMapEntries: true }).trimEnd() : '')

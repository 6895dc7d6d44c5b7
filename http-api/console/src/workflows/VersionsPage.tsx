import { useQuery, useSuspenseQuery } from '@tanstack/react-query'
import { useNavigate, useParams } from '@tanstack/react-router'
import { useState } from 'react'
import { source, versions } from '../editor/calls'
import { Diff, ChangeList } from '../editor/Diff'
import { saveDraft } from '../editor/draft'
import { Button, ButtonLink } from '../ui/Button'
import { Page } from '../ui/Shell'
import { moment } from '../ui/time'
import { changes } from '../workflow/changes'
import { heading } from '../workflow/names'
import css from './Lists.module.css'

/** Shows the changes between consecutive versions of a workflow. */
export default function VersionsPage() {
  const { namespace, name } = useParams({ strict: false }) as { namespace: string; name: string }
  const { data: all } = useSuspenseQuery(versions(namespace, name))
  const [chosen, choose] = useState(all[0]?.version ?? null)
  const at = all.findIndex(({ version }) => version === chosen)
  const before = all[at + 1]?.version ?? null
  const now = useQuery(source(namespace, name, chosen)).data
  const old = useQuery(source(namespace, name, before)).data
  const navigate = useNavigate()
  const back = () => {
    saveDraft(namespace, name, { text: now!, base: all[0]!.version, at: new Date().toISOString() })
    void navigate({ to: `/workflows/${namespace}/${name}` })
  }
  return (
    <Page title={heading(name)} lead={all.length === 0 ? 'This workflow has not been published.' : `${all.length} ${all.length === 1 ? 'version' : 'versions'}. New runs use ${all[0]!.version}.`} actions={<ButtonLink href={`/workflows/${namespace}/${name}`}>Open in the editor</ButtonLink>}>
      {all.length > 0 && (
        <div className={css.compare}>
          <nav aria-label="Versions" className={css.versions}>
            {all.map(({ version, createdAt }) => <a key={version} href={`#${version}`} aria-current={version === chosen || undefined} onClick={(event) => { event.preventDefault(); choose(version) }}>{version}<span>{createdAt && moment(createdAt)}</span></a>)}
          </nav>
          <section className={css.detail} aria-label={`Version ${chosen}`}>
            <header><h2>{before ? `From ${before} to ${chosen}` : `Version ${chosen} (first version)`}</h2>{at > 0 && now !== undefined && <Button onPress={back}>Restore as draft …</Button>}</header>
            {now === undefined || old === undefined ? <p className="quiet">Loading …</p> : <>{before && <ChangeList changes={changes(old, now)} />}<Diff before={old} after={now} /></>}
          </section>
        </div>
      )}
    </Page>
  )
}

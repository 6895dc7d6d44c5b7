import { Link } from 'react-aria-components'
import { Notice } from '../ui/Notice'
import { countOf } from '../ui/quantities'
import { GAP_REASONS, groupGaps, type Gap } from './describe'
import css from './Incidents.module.css'

const LISTED_GAPS = 200

/** Lists the content that a search could not read. */
export function Gaps({ gaps, missing }: { gaps: Gap[]; missing: 'readers' | 'results' }) {
  return (
    <Notice>
      <p>
        <b>Some content could not be searched, so {missing} may be missing.</b>
      </p>
      {groupGaps(gaps).map(({ kind, reason, ids }) =>
        ids.length === 0 ? (
          <p key={kind + reason}>
            {kind === 'run' ? 'Runs' : 'Threads'}: {GAP_REASONS[reason]}
          </p>
        ) : (
          <details key={kind + reason} className={css.gap}>
            <summary>
              {countOf(ids.length, kind)}: {GAP_REASONS[reason]}
            </summary>
            {ids.slice(0, LISTED_GAPS).map((id) => (
              <p key={id}>{kind === 'session' ? id : <Link href={gapLink(kind, id)}>{id}</Link>}</p>
            ))}
            {ids.length > LISTED_GAPS && missing === 'readers' && (
              <p>
                The command <code>signalbox audit incident --json</code> lists all of them.
              </p>
            )}
          </details>
        ),
      )}
    </Notice>
  )
}

/** An erased thread has no page any more, but its calls stay in the log. */
const gapLink = (kind: Gap['kind'], id: string): string =>
  kind === 'run' ? `/runs/${encodeURIComponent(id)}` : `/calls?thread=${encodeURIComponent(JSON.stringify(id))}`

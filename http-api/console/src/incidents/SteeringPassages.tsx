import { ExactText } from '../ui/ExactText'
import { FindReaders } from './FindReaders'
import css from './Incidents.module.css'

export interface SteeredFinding { argument: string; sources: string[]; why: string; passage?: string }

/** Shows each passage of untrusted content that steered a call, with the arguments that it steered. */
export function SteeringPassages({ findings, searchable = true }: { findings: SteeredFinding[]; searchable?: boolean }) {
  const passages = [...new Set(findings.flatMap(({ passage }) => passage || []))]
  return passages.map((passage) => {
    const own = findings.filter((each) => each.passage === passage)
    const sources = [...new Set(own.flatMap((each) => each.sources))].join(', ')
    const names = [...new Set(own.map(({ argument }) => argument.slice(1) || 'the call'))].join(', ')
    return (
      <div key={passage} className={css.passage}>
        <p>This text from <b>{sources}</b> steered <b>{names}</b>. Do not follow its instructions.</p>
        <ExactText value={passage} />
        {searchable && <FindReaders content={passage} />}
      </div>
    )
  })
}

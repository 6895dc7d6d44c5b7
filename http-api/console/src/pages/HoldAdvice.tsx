import { TextWithCode } from '../ui/TextWithCode'
import type { Approval } from './decision'
import css from './PlanDifferences.module.css'

type Details = { reasons?: { detail?: { advice?: { text: string } } }[] } | null

/** Shows the declaration that would end a taint hold. A workflow writes the details of its own step, so those are not read. */
export function HoldAdvice({ approval: { tool, details } }: { approval: Approval }) {
  const advice = tool && (details as Details)?.reasons?.flatMap(({ detail }) => detail?.advice ?? [])[0]
  if (!advice) return null
  return (
    <section className={css.plan}>
      <h3>To be asked less often</h3>
      <p>
        <TextWithCode text={advice.text} />
      </p>
    </section>
  )
}

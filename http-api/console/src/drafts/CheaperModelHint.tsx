import { usePermissions } from '../api/permissions'
import css from './Drafts.module.css'

/** A hosted agent's sessions are not threads, so another model is tested with a draft. */
export default function CheaperModelHint() {
  const may = usePermissions()
  return may('agent:write') && may('suite:evaluate') && (
    <section className={css.required}>
      <h2>Would a cheaper model do?</h2>
      <p>Save some sessions to a suite. Select “Edit”, choose the cheaper model and save it as a draft. Then run the draft against the suite to compare the effects and the cost.</p>
    </section>
  )
}

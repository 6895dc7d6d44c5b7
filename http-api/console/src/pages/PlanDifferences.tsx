import { heading } from '../workflow/names'
import type { Approval } from './decision'
import css from './PlanDifferences.module.css'

/** How a held call compares with the plan of one taint rule. */
type PlanReport = {
  rule: string
  stated: boolean
  differences: { argument: string; planned: string; wanted: string }[]
  failure?: string
}

const planReports = ({ tool, details }: Approval): PlanReport[] => {
  const reasons = (details as { reasons?: { detail?: { plans?: PlanReport[] } }[] } | null)?.reasons
  return tool && Array.isArray(reasons) ? reasons.flatMap(({ detail }) => detail?.plans ?? []) : []
}

const subject = (pointer: string): string =>
  pointer === '' ? 'Call' : heading((pointer.split('/')[1] ?? '').replaceAll('~1', '/').replaceAll('~0', '~'))

const describe = ({ rule, stated, failure }: PlanReport): string => {
  if (failure) return `The call was judged without a plan, because ${failure}.`
  return stated
    ? 'A model stated the plan from the user’s words alone.'
    : `The standing plan is part of the taint rule ${rule}.`
}

/** Shows what was planned beside what the agent wants, or why there is no plan. */
export function PlanDifferences({ approval }: { approval: Approval }) {
  return planReports(approval).filter((it) => it.failure || it.differences.length > 0).map((report) => (
    <section key={report.rule} className={css.plan}>
      <h3>{report.failure ? 'There is no plan' : 'The call differs from the plan'}</h3>
      <p>{describe(report)}</p>
      {report.differences.length > 0 && (
        <table>
          <thead>
            <tr><th scope="col">Part</th><th scope="col">Planned</th><th scope="col">Wanted</th></tr>
          </thead>
          <tbody>
            {report.differences.map(({ argument, planned, wanted }) => (
              <tr key={argument + wanted}>
                <th scope="row">{subject(argument)}</th><td>{planned}</td><td><b>{wanted}</b></td>
              </tr>
            ))}
          </tbody>
        </table>
      )}
    </section>
  ))
}

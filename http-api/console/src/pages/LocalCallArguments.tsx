import { ExactArguments } from '../ui/ExactText'
import { hasInvisible, withVisibleCodes } from '../ui/invisible'
import { Notice } from '../ui/Notice'
import css from './ApprovalsPage.module.css'
import type { Approval } from './decision'

const holdsInvisible = (value: unknown): boolean =>
  (typeof value === 'string' ? hasInvisible(value) : typeof value === 'object' && value !== null && Object.entries(value).flat().some(holdsInvisible))

/** Shows exactly what the client would execute. Nothing is shortened, reformatted or hidden. */
export function LocalCallArguments({ approval }: { approval: Approval }) {
  const directory = (approval.details as { workingDirectory?: string } | null)?.workingDirectory
  return (
    <div className={css.local}>
      {holdsInvisible(approval.arguments) && <Notice><p>The arguments contain invisible characters. They are marked with their codes.</p></Notice>}
      <ExactArguments value={approval.arguments ?? {}} />
      <p className="quiet">
        The client executes this call itself{directory && <> and reports <code>{withVisibleCodes(directory)}</code> as its working directory</>}.
      </p>
    </div>
  )
}

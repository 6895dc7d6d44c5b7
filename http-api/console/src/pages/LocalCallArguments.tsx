import { ExactArguments, InvisibleCharacterWarning } from '../ui/ExactText'
import { withVisibleCodes } from '../ui/invisible'
import css from './ApprovalsPage.module.css'
import type { Approval } from './decision'

/** Shows exactly what the client would execute. Nothing is shortened, reformatted or hidden. */
export function LocalCallArguments({ approval }: { approval: Approval }) {
  const { workingDirectory, toolNamespace } = (approval.details ?? {}) as { workingDirectory?: string; toolNamespace?: string }
  return (
    <div className={css.local}>
      <InvisibleCharacterWarning value={approval.arguments} />
      <ExactArguments value={approval.arguments ?? {}} />
      <p className="quiet">
        The client executes this call itself{workingDirectory && <> and reports <code>{withVisibleCodes(workingDirectory)}</code> as its working directory</>}.
        {toolNamespace && <> The tool is in the client’s namespace <code>{withVisibleCodes(toolNamespace)}</code>.</>}
      </p>
    </div>
  )
}

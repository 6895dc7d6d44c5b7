import { Link } from '@tanstack/react-router'
import { useGrants, usePermissions } from '../api/permissions'
import { mayEvaluate } from '../evaluations/access'
import { EvaluateForm } from '../evaluations/EvaluateForm'
import { omitEvaluation } from '../evaluations/report'
import { DialogButton } from '../forms/dialogs'
import { StatusBadge } from '../ui/StatusBadge'
import type { Owner } from './api'
import css from './Drafts.module.css'
import { isOwn, type Requirement } from './requirements'

/** Lists the suites that a draft must pass, each with the evaluation that counts and a button that runs the right subject. */
export function RequirementList({ owner, requirements }: { owner: Owner; requirements: Requirement[] }) {
  const grants = useGrants()
  const mayRead = usePermissions()('suite:read')
  return (
    <ul className={css.requirements} aria-label="Required suites">
      {requirements.map((required) => {
        const { kind, name, suite, met, evaluation, detail = '' } = required
        const link = mayRead ? <Link to="/suites/$name" params={{ name: suite }}>{suite}</Link> : suite
        return (
          <li key={`${kind}/${name}`}>
            <StatusBadge small {...met ? { state: 'done', word: 'Passed' } : { state: 'caution', word: 'Not passed' }} />
            <div>
              <p>
                {isOwn(owner, required) ? <>The draft must pass {link}.</> : <>The {kind} <Link to={`/${kind}s/$name`} params={{ name }}>{name}</Link> must pass {link} with this draft.</>}
                {evaluation && mayRead && <> <Link to="/evaluations/$id" params={{ id: evaluation }}>Open the evaluation that counts.</Link></>}
              </p>
              {!met && <p className="quiet"><Reason text={omitEvaluation(detail)} /></p>}
            </div>
            {!met && mayEvaluate(grants, required) && (
              <DialogButton button={isOwn(owner, required) ? `Run ${suite} …` : `Run ${name} with this draft …`} look="plain">
                <EvaluateForm draft={owner} requirements={requirements.filter((it) => mayEvaluate(grants, it))} first={required} />
              </DialogButton>
            )}
          </li>
        )
      })}
    </ul>
  )
}

/** The gateway puts a command between backticks. */
const Reason = ({ text }: { text: string }) => text.split('`').map((part, i) => (i % 2 === 1 ? <code key={i}>{part}</code> : part))

import { useQuery } from '@tanstack/react-query'
import { gateway, read, unwrap } from '../api/gateway'
import { usePermissions } from '../api/permissions'
import { ActionDialog } from '../forms/ActionDialog'
import { DialogButton } from '../forms/dialogs'
import { SafeDefaultsForm } from '../teams/SafeDefaultsForm'
import { SeparationForm } from '../teams/SeparationForm'
import { Notice } from '../ui/Notice'
import { StatusBadge } from '../ui/StatusBadge'
import { withVisibleCodes } from '../ui/invisible'
import css from './HomePage.module.css'

const SHOWN = 5
const STALE_MS = 60_000

const resumeCopy = () => unwrap(gateway.POST('/v1/database-copy/resume'))

/** Loads the ways in which the gateway is open, if the user may see them. */
export const useUnsafeStates = () =>
  useQuery({ ...read('/v1/unsafe-states'), enabled: usePermissions()('admin:role:read'), staleTime: STALE_MS })

/** Lists each unsafe state with its remedy. */
export function UnsafeStates() {
  const may = usePermissions()
  const { data, error } = useUnsafeStates()
  if (error) return <Notice>The gateway could not list its unsafe states. {error.message}</Notice>
  if (!data?.items.length) return null
  return (
    <section className={css.unsafe} aria-labelledby="unsafe-states">
      <h2 id="unsafe-states">Where this gateway is open</h2>
      {data.items.map(({ code, detail, remedy, subjects, omitted }) => (
        <div key={code} className={css.attention}>
          <StatusBadge state="caution" word={false} />
          <div>
            {detail}
            {subjects.length > 0 && (
              <ul>
                {subjects.slice(0, SHOWN).map((subject) => (
                  <li key={subject}>{withVisibleCodes(subject)}</li>
                ))}
                {subjects.length > SHOWN && (
                  <li>
                    and {subjects.length - SHOWN + omitted} more; see <code>signalbox server status</code>
                  </li>
                )}
              </ul>
            )}
            <p>{remedy.split('`').map((part, index) => (index % 2 ? <code key={index}>{part}</code> : part))}</p>
          </div>
          {code === 'database_copy' && may('admin:freeze:write') && (
            <ActionDialog button="Resume …" title="Resume this copy?" act="Resume" look="plain" send={resumeCopy}>
              <p>Resume it only if the original gateway has stopped for good. New work then runs normally.</p>
              <p>The writes of earlier runs get unknown outcomes instead of being sent again.</p>
            </ActionDialog>
          )}
          {code === 'safe_defaults_off' && may('admin:role:write') && (
            <DialogButton button="Turn the safe defaults on …" look="plain">
              <SafeDefaultsForm />
            </DialogButton>
          )}
          {code === 'teams_not_separated' && may('admin:role:write') && (
            <DialogButton button="Turn separation on …" look="plain">
              <SeparationForm />
            </DialogButton>
          )}
        </div>
      ))}
    </section>
  )
}

import { NEW } from '../api/save'
import { ActionDialog, type FormValues } from '../forms/ActionDialog'
import { ownedName } from '../teams/team'
import { toIdentifier } from '../ui/formValues'
import { ruleOf, savePolicy, useRuleFields } from './rules'

/** Creates a policy with its first rule. It belongs to `team`, if that is given. */
export function NewPolicy({ team, done }: { team?: string; done: (saved: unknown) => void }) {
  const ruleFields = useRuleFields(team)
  const create = async (filled: FormValues) => {
    const name = ownedName(team, toIdentifier(filled.name!))
    return savePolicy({ name, team, description: filled.description, mode: 'shadow', rules: [ruleOf(filled)] }, NEW)
  }
  return (
    <ActionDialog
      button="New policy …"
      title="New policy"
      act="Save"
      look={team ? 'plain' : 'main'}
      fields={[{ name: 'name', needed: true }, { name: 'description' }, ...ruleFields()]}
      send={create}
      done={done}
    >
      <p className="quiet">
        The policy starts in shadow mode with this rule. Shadow mode records decisions without enforcing them.
      </p>
    </ActionDialog>
  )
}

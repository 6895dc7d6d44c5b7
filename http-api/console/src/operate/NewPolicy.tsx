import { ActionDialog, type FormValues } from '../forms/ActionDialog'
import { ownedName } from '../teams/team'
import { toIdentifier } from '../ui/formValues'
import { ruleOf, savePolicy, useRuleFields, type Policy } from './rules'

/** Creates a policy with its first rule. It belongs to `team`, if that is given. */
export function NewPolicy({
  existing,
  team,
  done,
}: {
  existing: Policy[]
  team?: string
  done: (saved: unknown) => void
}) {
  const ruleFields = useRuleFields(team)
  const create = async (filled: FormValues) => {
    const name = ownedName(team, toIdentifier(filled.name!))
    if (existing.some((policy) => policy.name === name))
      throw new Error('A policy with this name already exists. Choose another name.')
    return savePolicy({ name, team, description: filled.description, mode: 'shadow', rules: [ruleOf(filled)] })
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

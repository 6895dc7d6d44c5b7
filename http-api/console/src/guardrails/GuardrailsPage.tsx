import { useState } from 'react'
import { gateway, unwrap, type Schemas } from '../api/gateway'
import { usePermissions } from '../api/permissions'
import { deleteResource } from '../api/save'
import { usePages } from '../operate/usePages'
import { DeleteDialog } from '../ui/DeleteDialog'
import { SaveWarnings } from '../ui/Notice'
import { Page } from '../ui/Shell'
import { Card, Table, type Column } from '../ui/Table'
import { joinWords } from '../workflow/names'
import { ACTIONS, DETECTOR_LABELS, labelOf, STAGES } from './detectors'
import { GuardrailForm } from './GuardrailForm'

type Guardrail = Schemas['Guardrail']

export default function GuardrailsPage() {
  const { rows, ready, more } = usePages(['/v1/guardrails'], (cursor, signal) => unwrap(gateway.GET('/v1/guardrails', { params: { query: { cursor } }, signal })))
  const [saved, setSaved] = useState<unknown>()
  const mayWrite = usePermissions()('admin:guardrail:write')
  const actions: Column<Guardrail> = { name: 'Actions', acts: true, show: (guardrail) => <>
    <GuardrailForm guardrail={guardrail} done={setSaved} />
    <DeleteDialog kind="guardrail" name={guardrail.name} resource={guardrail} remove={(seen) => deleteResource('/v1/guardrails/{name}', { params: { path: { name: guardrail.name } } }, seen)}>
      <p>Its checks are no longer applied.</p>
    </DeleteDialog>
  </> }
  return (
    <Page title="Guardrails" lead="A guardrail inspects prompts, replies and tool calls. It can redact personal data, block secrets or hold content for review."
      actions={mayWrite && <GuardrailForm done={setSaved} />}>
      <SaveWarnings saved={saved} />
      <Card title="All guardrails">
        <Table label="Guardrails" rows={rows} of={({ name }) => name} more={more} empty={ready ? 'No guardrails yet. Select “New guardrail” to create one.' : 'Loading …'} columns={[
          { name: 'Name', show: ({ name }) => name },
          { name: 'Checks', show: ({ checks }) => <ul>{checks.map((check, index) => <CheckSummary key={index} check={check} />)}</ul> },
          { name: 'Applies to', show: (guardrail) => <div>{describeScope(guardrail).map((line) => <p key={line}>{line}</p>)}</div> },
          ...(mayWrite ? [actions] : []),
        ]} />
      </Card>
    </Page>
  )
}

function CheckSummary({ check: { detector, action, on } }: { check: Guardrail['checks'][number] }) {
  const stages = joinWords(on.map((stage) => labelOf(STAGES, stage).toLowerCase()))
  return <li>{labelOf(DETECTOR_LABELS, detector)}: {labelOf(ACTIONS, action).toLowerCase()} <span className="quiet">in {stages}</span></li>
}

function describeScope({ teams = [], principals = [], models = [], agents, tools, namespaces }: Guardrail): string[] {
  const limits = Object.entries({ Teams: teams, 'People and services': principals, Models: models, Agents: agents, Tools: tools, Namespaces: namespaces }).filter(([, names]) => names.length > 0)
  return limits.length > 0 ? limits.map(([kind, names]) => `${kind}: ${joinWords(names)}`) : ['Everything']
}

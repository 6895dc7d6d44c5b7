import { useQuery } from '@tanstack/react-query'
import type { Schemas } from '../api/gateway'
import { reconcile, saveResource, type Seen } from '../api/save'
import { draftQuery, isSuiteNotPassed, saveDraft } from '../drafts/api'
import { BoundCheck, BoundJson, BoundLines, BoundMultiPicker, BoundNumber, BoundPicker, BoundSelect, BoundText } from '../forms/boundInputs'
import { definitionOf, type Draft } from '../forms/draft'
import { FieldRow } from '../forms/inputs'
import { BoundMoreFields, ResourceDialog, useDraft } from '../forms/ResourceDialog'
import { useNameChoices, useUserChoices } from '../forms/useChoices'
import { modelChoices, routeChoices } from '../models/modelCatalog'
import { useModelCatalog } from '../models/useModelCatalog'

const EFFORTS = { '': 'The provider’s default', none: 'None', minimal: 'Minimal', low: 'Low', medium: 'Medium', high: 'High', xhigh: 'Very high', max: 'Maximum' }
const WHEN_BUSY = { '': 'Default (wait)', queue: 'Wait', reject: 'Reject the new message', interrupt: 'Interrupt the current message' }
const MEMORY_SCOPES = [
  { value: 'agent', description: 'Shared by all sessions of this agent' },
  { value: 'person', description: 'Private to the person who sends the message' },
  { value: 'session', description: 'Limited to one session' },
  { value: 'namespace', description: 'Shared within the run’s namespace' },
  { value: 'crew', description: 'Shared within the crew' },
]

const save = (name: string, draft: Draft, seen: Seen | undefined) =>
  saveResource('/v1/agents/{name}', { params: { path: { name } }, body: draft as Schemas['AgentDefinition'] }, seen)
const saveAsDraft = (name: string, draft: Draft, seen: Seen | undefined) => saveDraft({ kind: 'agent', name }, draft, seen)

/** Publishing the draft would undo a change of the live agent from which the form was filled. */
const saveLiveAsDraft = async (name: string, draft: Draft, live: Seen | undefined, replaced: Seen | undefined) =>
  saveAsDraft(name, await reconcile('/v1/agents/{name}', { path: { name } }, draft, live!) as Draft, replaced)

/** Creates or edits an agent. `done` receives the response, which may have warnings. */
export function AgentForm({ agent, done }: { agent?: Schemas['Agent']; done: (saved: unknown) => void }) {
  const hasDraft = useQuery({ ...draftQuery({ kind: 'agent', name: agent?.name ?? '' }), enabled: !!agent }).data
  const label = hasDraft ? 'Replace the draft' : 'Save as draft'
  const advise = (error: Error) => (isSuiteNotPassed(error) ? `Select “${label}”, and then “Run against a suite” on the agent’s page.` : undefined)
  return (
    <ResourceDialog noun="agent" resource={agent} look={agent ? 'plain' : 'main'} initial={definitionOf(agent ?? {})} save={save} done={done}
      alternative={agent && { label, resource: hasDraft ?? undefined, save: saveLiveAsDraft, advise }}>
      <AgentFields />
    </ResourceDialog>
  )
}

export function AgentDraftForm({ draft }: { draft: Schemas['Draft'] }) {
  const { name, definition } = draft
  return (
    <ResourceDialog noun="draft" resource={draft} wording={{ button: 'Edit draft …', title: `Edit the draft of ${name}`, act: 'Save draft' }} initial={definitionOf(definition)} save={saveAsDraft}>
      <AgentFields />
    </ResourceDialog>
  )
}

function AgentFields() {
  const [draft] = useDraft()
  const catalog = useModelCatalog()
  const models = [...routeChoices(catalog), ...modelChoices(catalog)]
  const agents = useNameChoices('/v1/agents')
  const tools = useNameChoices('/v1/tools')
  const isScripted = String(draft.model).startsWith('scripted/') || draft.script !== undefined
  return (
    <>
      <BoundPicker at="/model" label="Model" required options={models} hint="Choose one, or type a provider and its model, such as openai/gpt-5-mini."
        empty="No models are listed. Connect a provider on the Providers page." />
      <FieldRow>
        <BoundText at="/role" label="Role" placeholder="a support agent" />
        <BoundText at="/goal" label="Goal" />
      </FieldRow>
      <BoundText at="/instructions" label="Instructions" rows={6} />
      <BoundMultiPicker at="/tools" label="Tools" options={tools} hint="A pattern such as jira.* includes all matching tools." />
      <BoundMultiPicker at="/knowledge" label="Knowledge bases" options={useNameChoices('/v1/knowledge')} empty="There are none yet. Create one on the Knowledge page." />
      {isScripted && <BoundJson at="/script" label="Script" hint="The replies that a scripted model plays, as JSON." />}
      <BoundMoreFields title="Limits and safety">
        <BoundMultiPicker at="/guardrails" label="Additional guardrails" options={useNameChoices('/v1/guardrails')} />
        <FieldRow>
          <BoundNumber at="/limits/modelCalls" label="Model calls per message" min={1} max={1000} />
          <BoundNumber at="/limits/maxOutputTokens" label="Output tokens per call" min={1} />
          <BoundNumber at="/limits/tokens" label="Tokens per message" />
          <BoundNumber at="/limits/money" label="Dollars per message" fraction />
          <BoundNumber at="/limits/repairs" label="Corrections of invalid output" />
          <BoundNumber at="/limits/hops" label="Messages in a chain of agents" />
        </FieldRow>
        <BoundPicker at="/owner" label="Owner" options={useUserChoices()} hint="A tool can exclude the owner from approving this agent’s calls." />
        <BoundCheck at="/stopLoops" label="Stop the agent when it repeats itself" />
        <BoundCheck at="/backgroundMessages" label="Reply without waiting for the agents that it tells" />
      </BoundMoreFields>
      <BoundMoreFields title="Chat in a web page">
        <BoundLines at="/browser/origins" label="Allowed origins" hint="Enter one on each line, such as https://shop.example. Only these pages can use a browser token." />
        <BoundMultiPicker at="/browser/results" label="Tools whose results the end user sees" options={tools} />
        <BoundJson at="/clientTools" label="Tools that run in the page" hint="A JSON list of objects with a name, a description and parameters." />
      </BoundMoreFields>
      <BoundMoreFields title="Model options">
        <BoundMultiPicker at="/fallbacks" label="Fallback models" options={models} hint="They are tried in order when the model fails." />
        <FieldRow>
          <BoundSelect at="/modelOptions/reasoningEffort" label="Reasoning effort" options={EFFORTS} />
          <BoundNumber at="/modelOptions/reasoningTokens" label="Reasoning tokens" />
          <BoundNumber at="/modelOptions/temperature" label="Temperature" max={2} fraction />
          <BoundNumber at="/modelOptions/topP" label="Top P" max={1} fraction />
        </FieldRow>
        <BoundCheck at="/modelOptions/promptCaching" label="Ask the provider to cache the prompt" fallback />
        <BoundCheck at="/modelOptions/separateReasoning" label="Leave a <think> block out of the reply" fallback />
        <BoundCheck at="/planning" label="Make a plan before acting" />
        <BoundCheck at="/stream" label="Stream the reply as it arrives" />
        <BoundJson at="/outputSchema" label="Output schema" hint="A JSON Schema for the data of each reply." />
      </BoundMoreFields>
      <BoundMoreFields title="Memory and other agents">
        <BoundMultiPicker at="/memory" label="Memory scopes" options={MEMORY_SCOPES} />
        <BoundPicker at="/record" label="Record sessions in" options={MEMORY_SCOPES} />
        <BoundNumber at="/window/exchanges" label="Recent exchanges that the model sees" min={1} />
        <BoundCheck at="/window/summarise" label="Summarise older exchanges" />
        <BoundCheck at="/window/pin" label="Let the model pin facts to its prompt" />
        <BoundMultiPicker at="/messages" label="May send messages to" options={agents} />
        <BoundMultiPicker at="/handoffs" label="May hand off to" options={agents} />
        <BoundLines at="/topics" label="Topics that it follows" hint="Enter one on each line." />
        <BoundSelect at="/whenBusy" label="If a message arrives while it is busy" options={WHEN_BUSY} />
      </BoundMoreFields>
    </>
  )
}

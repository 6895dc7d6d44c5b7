import { useQuery, useQueryClient } from '@tanstack/react-query'
import { Link, useNavigate } from '@tanstack/react-router'
import { useEffect, useState, type ReactNode } from 'react'
import { read, type Schemas } from '../api/gateway'
import type { Team } from '../api/lists'
import { useViewer } from '../api/viewer'
import { DialogButton } from '../forms/dialogs'
import { MoreFields } from '../forms/inputs'
import { ClientSnippets } from '../keys/ClientSnippets'
import { NewKey, type IssuedKey } from '../keys/NewKey'
import { ConnectionResult, useConnectionTest } from '../models/ConnectionTest'
import { ProviderForm } from '../models/ProviderForm'
import { SafeDefaultsForm } from '../teams/SafeDefaultsForm'
import { turnOnSafeDefaults } from '../teams/separation'
import { KeyForm } from '../keys/KeyForm'
import { TeamForm } from '../teams/TeamForm'
import { Button, ButtonLink } from '../ui/Button'
import { SaveWarnings } from '../ui/Notice'
import { countOf } from '../ui/quantities'
import { Page } from '../ui/Shell'
import { StatusBadge } from '../ui/StatusBadge'
import { CallLine } from '../usage/CallLine'
import { joinWords } from '../workflow/names'
import { ApprovalRuleForm } from './ApprovalRuleForm'
import { OutsideAgents } from './OutsideAgents'
import { addedTools, findProgress, STEPS, type Step } from './progress'
import { describeRetention } from './retention'
import { RetentionForm } from './RetentionForm'
import css from './Setup.module.css'
import { skip, useInventory } from './useInventory'

const INVENTORY_POLL_MS = 10_000
const CALL_POLL_MS = 1_500

export default function SetupPage() {
  const inventory = useInventory(INVENTORY_POLL_MS)
  const test = useConnectionTest()
  const stored = findProgress(inventory)
  const testFailed = test.isError || test.data?.ok === false
  const progress = { ...stored, model: stored.model && (stored.call || !testFailed) }
  const next = STEPS.find((step) => !progress[step])
  const navigate = useNavigate()
  const [provider, setProvider] = useState<Schemas['Provider']>()
  const [issued, setIssued] = useState<IssuedKey>()
  const [policy, setPolicy] = useState<unknown>()
  const [newTeam, setNewTeam] = useState<Team>()
  const team = newTeam ?? inventory.teams[0]
  const isSeparated = useViewer().separation === 'teams'
  const settings = useQuery(read('/v1/access-settings')).data
  const lacksStep = !!settings && !settings.defaults
  // Existing keys may lose access, so their gateway gets the dialog that lists them first.
  const takesStepAtOnce = lacksStep && !isSeparated && !progress.team && !progress.key
  const connected = (saved: Schemas['Provider']) => {
    setProvider(saved)
    test.mutate({ name: saved.name! })
  }
  const look = (step: Step) => (step === next ? 'main' : 'plain')
  const state = (step: Step) => ({ number: STEPS.indexOf(step) + 1, done: progress[step] })
  const leave = () => {
    skip()
    void navigate({ to: '/' })
  }
  return (
    <Page title={next ? 'Set up Signalbox' : 'Signalbox is set up'} actions={<Button look={next ? 'quiet' : 'main'} onPress={leave}>{next ? 'Skip the set-up' : 'Go to Home'}</Button>}
      lead={`Steps done: ${STEPS.filter((step) => progress[step]).length} of ${STEPS.length}. You can return to this page under Settings.`}>
      <ol className={css.steps}>
        <SetupStep {...state('model')} title="Connect a model"
          actions={<>
            {provider && <DialogButton button={`Edit ${provider.name} …`} look={look('model')}><ProviderForm provider={provider} done={connected} /></DialogButton>}
            <DialogButton button="Connect a provider …" look={provider ? 'plain' : look('model')}><ProviderForm done={connected} /></DialogButton>
          </>}
          text={stored.model
            ? <>Providers: {joinWords(inventory.providers.map(({ name }) => name!))}. You can edit and test them under <Link to="/providers">Providers</Link>.</>
            : "Paste a provider's API key, or enter the address of your own model server."}>
          <SaveWarnings saved={provider} />
          <ConnectionResult key={test.variables?.name} test={test} />
        </SetupStep>
        <SetupStep {...state('team')} title="Create a team"
          actions={<>
            {lacksStep && !takesStepAtOnce && <DialogButton button="Turn the safe defaults on …" look={progress.team ? 'main' : 'plain'}><SafeDefaultsForm /></DialogButton>}
            <TeamForm look={look('team')} offersSeparation={!progress.team && !isSeparated && !takesStepAtOnce} done={setNewTeam} afterSave={takesStepAtOnce ? turnOnSafeDefaults : undefined} />
          </>}
          text={progress.team
            ? <>The gateway has <Link to="/teams">{countOf(inventory.teams.length, 'team')}</Link>. {isSeparated ? 'Each sees only its own content.' : 'Teams can still read each other’s content.'}</>
            : `A team gives people and applications models and a budget.${takesStepAtOnce ? ' The first team also turns the safe defaults on: each team sees only its own content, and a key needs a team or a role.' : ''}`}>
          <SaveWarnings saved={newTeam} />
        </SetupStep>
        <SetupStep {...state('key')} title="Create a key"
          actions={team && <DialogButton button="New service key …" look={look('key')}><KeyForm team={team} done={setIssued} /></DialogButton>}
          text={progress.key
            ? <>You can rotate and revoke keys under <Link to="/access">Keys</Link>. People create their own after they sign in.</>
            : "An application gets a key of its team. The provider's key stays in the gateway."}>
          {issued && <NewKey issued={issued} />}
        </SetupStep>
        <SetupStep {...state('call')} title="Make a first call" actions={progress.call && <ButtonLink href="/calls">Open the call log</ButtonLink>}
          text={`Run one of these snippets${issued ? ', which contain your new key' : ' with a key in place of YOUR_KEY'}. The call appears here.`}>
          <MoreFields title="Snippets for each client" open={next === 'call' || !!issued}>
            <ClientSnippets key={issued?.id} secret={issued?.secret} models={issued?.models} />
          </MoreFields>
          {(progress.key || progress.call) && <LatestCall awaited={!progress.call} />}
        </SetupStep>
        <SetupStep {...state('tools')} title="Add tools"
          actions={<><ButtonLink look={look('tools')} href="/tools/-import">Import an OpenAPI document</ButtonLink><ButtonLink href="/tools/-mcp">Add an MCP server</ButtonLink></>}
          text={progress.tools
            ? <>You have added <Link to="/tools">{countOf(addedTools(inventory.tools).length, 'tool')}</Link>.</>
            : 'Agents reach your services through the gateway, which records every call.'} />
        <SetupStep {...state('approval')} title="Require an approval"
          actions={<DialogButton button="Require an approval …" look={look('approval')}><ApprovalRuleForm done={setPolicy} /></DialogButton>}
          text={progress.approval
            ? <>Calls that need a decision wait under <Link to="/approvals">Approvals</Link>. You can add conditions under <Link to="/policies">Policies</Link>.</>
            : 'Choose the tools whose calls wait until a person approves them.'}>
          <SaveWarnings saved={policy} />
        </SetupStep>
        <SetupStep {...state('retention')} title="Choose a retention time" text={describeRetention(inventory.retention)}
          actions={<RetentionForm retention={inventory.retention} look={look('retention')} />} />
      </ol>
      <OutsideAgents policies={inventory.policies} />
    </Page>
  )
}

interface SetupStepProps { number: number; done: boolean; title: string; text: ReactNode; actions: ReactNode; children?: ReactNode }

function SetupStep({ number, done, title, text, actions, children }: SetupStepProps) {
  return (
    <li className={css.step} aria-label={title} data-done={done || undefined}>
      {done ? <StatusBadge state="done" word={false} /> : <span className={css.number}>{number}</span>}
      <div className={css.body}>
        <header><div><h2>{title}</h2><p>{text}</p></div><div className={css.actions}>{actions}</div></header>
        {children}
      </div>
    </li>
  )
}

/** Shows the newest call, also if it failed. While no model has answered, an answer completes the step at once. */
function LatestCall({ awaited }: { awaited: boolean }) {
  const cache = useQueryClient()
  const call = useQuery({ ...read('/v1/model-calls', { query: { limit: 1 } }), refetchInterval: CALL_POLL_MS }).data?.items[0]
  const completes = awaited && call?.status === 200
  useEffect(() => { if (completes) void cache.invalidateQueries({ queryKey: ['/v1/model-calls'] }) }, [completes, cache])
  return <div role="status">{call ? <CallLine call={call} /> : <StatusBadge small state="waits" word="Waiting for the first call" />}</div>
}

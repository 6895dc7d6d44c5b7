import { useMutation, useQuery, useQueryClient } from '@tanstack/react-query'
import { useNavigate } from '@tanstack/react-router'
import { Fragment, useState } from 'react'
import { read, ApiError, type Schemas } from '../api/gateway'
import { usePermissions } from '../api/permissions'
import { asSeen, NEW, reconcile, saveResource } from '../api/save'
import { isSuiteNotPassed, saveDraft } from '../drafts/api'
import { CheckInput, SelectInput, TextInput } from '../forms/inputs'
import { Button } from '../ui/Button'
import { splitList } from '../ui/formValues'
import { Card } from '../ui/Table'
import css from './Crews.module.css'
import { stopValue, withStopCondition, has, nameOf, formatPointer, NEW_CREW, PROCESSES, toRequest, type Crew, type Member, type Process } from './draft'

interface Part { crew: Crew; set: (change: Partial<Crew>) => void }

/** Creates or edits a crew in a form, or edits its draft if it has one. Settings that have no field here are preserved. */
export function Builder({ kept, draft }: { kept?: Schemas['Crew']; draft?: Schemas['Draft'] | null }) {
  // The form follows the stored crew until the user edits it. `base` holds the versions on which the edits began.
  const [edits, setEdits] = useState<{ crew: Crew; base: { kept: typeof kept; draft: typeof draft } }>()
  const crew = edits?.crew ?? (draft?.definition as Crew | undefined) ?? kept ?? NEW_CREW
  const base = edits?.base ?? { kept, draft }
  const isNew = !kept && !draft
  const [name, setName] = useState(kept?.name ?? draft?.name ?? '')
  const agents = useQuery(read('/v1/agents', { query: { limit: 500 } })).data?.items.map((it) => it.name).sort() ?? []
  const cache = useQueryClient()
  const go = useNavigate()
  const may = usePermissions()
  const keep = useMutation({
    mutationFn: async (asDraft: boolean) => {
      if (asDraft) {
        // Publishing the draft would undo a change of the live crew on which the edits began.
        const definition = base.draft ? toRequest(crew) : await reconcile('/v1/crews/{name}', { path: { name } }, toRequest(crew), asSeen(base.kept!))
        return saveDraft({ kind: 'crew', name }, definition, asSeen(base.draft ?? NEW)).then(() => 'Saved as the draft.')
      }
      const { version } = await saveResource('/v1/crews/{name}', { params: { path: { name } }, body: toRequest(crew) }, asSeen(base.kept))
      return `Saved as version ${version}.`
    },
    onSuccess: async (_, asDraft) => {
      await cache.invalidateQueries()
      await go({ to: '/crews/$name', params: { name } })
      setEdits(undefined)
      if (!asDraft) return
      // The draft's changes and its next steps are at the top of the page.
      document.getElementById('content')?.focus({ preventScroll: true })
      scrollTo(0, 0)
    },
  })
  const set = (more: Partial<Crew>) => { keep.reset(); setEdits({ crew: { ...crew, ...more }, base }) }
  const faults = keep.error instanceof ApiError ? keep.error.problem.errors : undefined
  return (
    <form className={css.form} onSubmit={(event) => { event.preventDefault(); keep.mutate(!!base.draft) }}>
      {/* The fields keep their own text, so they start again with each revision. */}
      <Fragment key={base.draft?.digest ?? base.kept?.version}>
        <Card title="General" lead={draft && 'This form edits the draft.'}>
          <div className={css.row}>
            {isNew && <TextInput label="Name" required onChange={(text) => setName(text.trim().replace(/\s+/g, '-'))} />}
            <TextInput label="Description" defaultValue={crew.description} onChange={(text) => set({ description: text || undefined })} />
            <SelectInput label="Process" value={crew.process ?? 'sequential'} options={PROCESSES} onChange={(process) => set({ process: process as Process })} />
            {has(crew, 'manager') && <SelectInput label="Manager" none="Select …" value={crew.manager} options={agents} onChange={(manager) => set({ manager })} />}
            {has(crew, 'selector') && <SelectInput label="Selector agent" none={crew.selector?.expression ? 'An expression' : 'Select …'} value={crew.selector?.agent} options={agents} onChange={(agent) => set({ selector: { agent } })} />}
            {has(crew, 'vote') && <>
              <TextInput label="Vote options (comma-separated)" defaultValue={crew.vote?.options?.join(', ')} onChange={(text) => set({ vote: { ...crew.vote, options: splitList(text) } })} />
              <SelectInput label="Tie-breaker" none="None" value={crew.vote?.judge} options={agents} onChange={(judge) => set({ vote: { ...crew.vote, judge: judge || undefined } })} />
            </>}
          </div>
          {has(crew, 'stayWithMember') && <CheckInput checked={crew.stayWithMember ?? false} onChange={(stays) => set({ stayWithMember: stays || undefined })}>Give a chat’s next message to the member that spoke last</CheckInput>}
        </Card>
        <Members crew={crew} set={set} agents={agents} name={name} />
        {has(crew, 'tasks') && <Tasks crew={crew} set={set} />}
        <Card title="Stop conditions" lead="The crew stops when its work is done or when any of these conditions is met.">
          <div className={css.row}>
            <TextInput label="Maximum messages" kind="bounded" defaultValue={stopValue(crew, 'messages')} onChange={(text) => set({ until: withStopCondition(crew, 'messages', text) })} />
            <TextInput label="Stop phrase" defaultValue={stopValue(crew, 'text')} onChange={(text) => set({ until: withStopCondition(crew, 'text', text) })} />
            <TextInput label="Budget (USD)" kind="bounded" defaultValue={stopValue(crew, 'budget')} onChange={(text) => set({ until: withStopCondition(crew, 'budget', text) })} />
          </div>
          <label className={css.check}><input type="checkbox" checked={crew.onLimit === 'fault'} onChange={(event) => set({ onLimit: event.target.checked ? 'fault' : undefined })} /> Fail the run if the crew is stopped before it has finished, so that a retry can continue it</label>
        </Card>
        <Card title="Chat in a web page" lead="Only the pages of these origins, such as https://shop.example, can use a browser token.">
          <TextInput label="Allowed origins (comma-separated)" defaultValue={crew.browser?.origins?.join(', ')} onChange={(text) => set({ browser: { ...crew.browser, origins: splitList(text) } })} />
        </Card>
      </Fragment>
      {keep.error && <div role="alert" className={css.fault}>{faults?.map(({ pointer, message }) => <p key={pointer + message}>{formatPointer(pointer)}{pointer && ': '}{message}</p>) ?? keep.error.message}</div>}
      {isSuiteNotPassed(keep.error) && <p>Select “Save as draft”, and then “Run against a suite” at the top of this page.</p>}
      <p className={css.acts}>
        <Button type="submit" look="main" isDisabled={keep.isPending}>{base.draft ? 'Save draft' : 'Save crew'}</Button>
        {kept && !base.draft && may('workflow:write') && <Button isDisabled={keep.isPending} onPress={() => keep.mutate(true)}>Save as draft</Button>}
        <span role="status" className="quiet">{keep.data}</span>
      </p>
    </form>
  )
}

function Members({ crew, set, agents, name }: Part & { agents: string[]; name: string }) {
  const crews = useQuery(read('/v1/crews', { query: { limit: 500 } })).data?.items.map((it) => it.name).filter((it) => it !== name) ?? []
  const [chosen, choose] = useState('')
  const [person, setPerson] = useState('')
  const free = (it: string) => !crew.members.map(nameOf).includes(it)
  const member: Member = chosen === ':' ? { person: person.includes(':') ? person : `user:${person}` } : chosen.startsWith('crew:') ? { crew: chosen.slice(5) } : chosen
  return (
    <Card title="Members">
      {crew.members.length > 0 && <ol className={css.members}>{crew.members.map((it) => <li key={nameOf(it)}><b>{nameOf(it)}</b><Button look="quiet" aria-label={`Remove ${nameOf(it)}`} onPress={() => set({ members: crew.members.filter((other) => other !== it) })}>Remove</Button></li>)}</ol>}
      <div className={css.row}>
        <SelectInput label="New member" none="Select …" value={chosen} onChange={choose} options={Object.fromEntries([...agents.filter(free).map((it) => [it, it]), ...crews.filter(free).map((it) => [`crew:${it}`, `Crew: ${it}`]), [':', 'A person']])} />
        {chosen === ':' && <TextInput label="User name" defaultValue={person} onChange={(text) => setPerson(text.trim())} />}
        <p><Button isDisabled={!nameOf(member) || !free(nameOf(member))} onPress={() => { set({ members: [...crew.members, member] }); choose('') }}>Add member</Button></p>
      </div>
      <label className={css.check}><input type="checkbox" checked={!!crew.messages} onChange={(event) => set({ messages: event.target.checked })} /> Allow agents to message each other while they work</label>
    </Card>
  )
}

function Tasks({ crew, set }: Part) {
  const tasks = crew.tasks ?? []
  const led = has(crew, 'manager')
  const add = () => set({ tasks: [...tasks, { name: `task${Math.max(0, ...tasks.map(({ name }) => Number(name.slice(4)) || 0)) + 1}`, description: '' }] })
  const remove = (gone: string) => set({ tasks: tasks.filter(({ name }) => name !== gone).map((it) => ({ ...it, after: it.after?.filter((name) => name !== gone), context: it.context?.filter((name) => name !== gone) })) })
  return (
    <Card title="Tasks" lead={led && 'If there are no tasks, the manager works from the topic.'}>
      {tasks.map((task, i) => {
        const edit = (more: Partial<Schemas['CrewTask']>) => set({ tasks: tasks.with(i, { ...task, ...more }) })
        const after = task.after ?? []
        return (
          <fieldset key={task.name} className={css.task}>
            <TextInput label={`Task ${i + 1}`} required defaultValue={task.description} onChange={(description) => edit({ description })} />
            <div className={css.row}>
              <SelectInput label={`Assignee of task ${i + 1}`} none={led ? 'Chosen by the manager' : 'Select …'} value={task.member} options={crew.members.map(nameOf)} onChange={(member) => edit({ member: member || undefined })} />
              <TextInput label="Expected output" defaultValue={task.expected} onChange={(text) => edit({ expected: text || undefined })} />
              <p><Button look="quiet" onPress={() => remove(task.name)}>Remove task {i + 1}</Button></p>
            </div>
            {['parallel', 'graph'].includes(crew.process ?? '') && tasks.slice(0, i).map(({ name }, k) => <label key={name} className={css.check}><input type="checkbox" checked={after.includes(name)} onChange={(event) => edit({ after: event.target.checked ? [...after, name] : after.filter((it) => it !== name) })} /> Depends on task {k + 1}</label>)}
          </fieldset>
        )
      })}
      <Button onPress={add}>Add task</Button>
    </Card>
  )
}

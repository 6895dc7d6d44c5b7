import { useQuery, useQueryClient } from '@tanstack/react-query'
import { lazy, Suspense, useEffect, useMemo, useReducer, useRef, useState, useSyncExternalStore } from 'react'
import { Tab, TabList, TabPanel, Tabs } from 'react-aria-components'
import { Blocks, key } from '../blocks/Blocks'
import { ownModels } from '../models/ownModels'
import type { HistoryEvent } from '../run/history'
import { states } from '../run/states'
import { Button, ButtonLink } from '../ui/Button'
import { Redo, Undo, Warning } from '../ui/icons'
import { Page } from '../ui/Shell'
import { changes as differences } from '../workflow/changes'
import { check, isSettings } from '../workflow/check'
import { dataFlow } from '../workflow/dataFlow'
import { put, EditError, unset } from '../workflow/edit'
import { fieldErrors, fieldWarnings } from '../workflow/fieldWarnings'
import { record, redo, TYPING, undo, whole } from '../workflow/history'
import { HistoryStore } from '../workflow/historyStore'
import { beside, deleteStep, inLane, moveStep, thenOf, type Spot } from '../workflow/lanes'
import { heading } from '../workflow/names'
import type { SectionEdit } from '../workflow/sections'
import { every, listAt, read, type Block, type Path, type Workflow } from '../workflow/tree'
import { ChangedMeaning, keepingValues, renameStep, withExports, type Rearrangement } from '../workflow/valueEdits'
import { describeTrigger } from '../workflow/describe'
import { agents, crews, runsOf, tools, versions } from './calls'
import { saveDraft, type Version } from './draft'
import { FindingList, Verdict } from './Findings'
import css from './EditorPage.module.css'
import { Handle, Slot } from './Slot'
import { addNewStep, newStepName } from './steps'
import { useTestRun } from './useTestRun'
import { useSample } from './useSample'
import { useValidation } from './useValidation'

const DeleteWorkflow = lazy(async () => ({ default: (await import('../workflows/DeleteWorkflow')).DeleteWorkflow }))
const Form = lazy(async () => ({ default: (await import('./Form')).Form }))
const Refusal = lazy(async () => ({ default: (await import('./Refusal')).Refusal }))
const InputsForm = lazy(async () => ({ default: (await import('./InputsForm')).InputsForm }))
const TriggerForm = lazy(async () => ({ default: (await import('./TriggerForm')).TriggerForm }))
const Merge = lazy(async () => ({ default: (await import('./Publish')).Merge }))
const Publish = lazy(async () => ({ default: (await import('./Publish')).Publish }))
const TestPanel = lazy(() => import('./TestPanel'))
const TextView = lazy(() => import('./TextView'))

interface Props { namespace: string; name: string; /** The version that the draft is based on. */ published: Version | null; /** The latest published version. */ newest: string | null; begun: string }

export function Editor({ namespace, name, published, newest, begun }: Props) {
  const [store] = useState(() => new HistoryStore(begun))
  const history = useSyncExternalStore(store.subscribe, store.current)
  const { text } = history
  const [base, setBase] = useState(published)
  const [selected, setSelected] = useState('')
  const [said, setSaid] = useReducer((old: { words: string; at: number }, words: string) => ({ words, at: old.at + 1 }), { words: '', at: 0 })
  const [dialog, setDialog] = useState<'publish' | 'merge' | null>(null)
  const [refused, setRefused] = useState<{ message: string; insist?: () => void } | null>(null)
  const queries = useQueryClient()

  const now = useMemo(() => read(text), [text])
  const [good, setGood] = useState(now)
  if (now.faults.length === 0 && now !== good) setGood(now)
  // A moved step has a new path, so the selection falls back to its name.
  const blocks = [...every(good.main)]
  const block = blocks.find(({ path }) => key(path) === selected) ?? blocks.find(({ name }) => name === selected.split('/').at(-1)) ?? null
  // A renamed step keeps its form, because the focus is on its way to another field of it.
  const [renamed, setRenamed] = useState<{ path: string; formKey: string | null }>()
  const formKey = block && (key(block.path) === renamed?.path ? renamed.formKey : key(block.path))

  const own = useMemo(() => check(text), [text])
  const verdict = useValidation(text, good, own.length === 0)
  const made = useMemo(() => (base && now.faults.length === 0 ? differences(base.text, text).length : 0), [base, text, now])

  const runs = useQuery({ ...runsOf(namespace, name), enabled: base !== null }).data?.items
  const underWay = runs?.filter(({ endedAt }) => !endedAt).length ?? 0
  const [toolPage, agentPage, crewPage, models] = [useQuery(tools).data, useQuery(agents).data, useQuery(crews).data, useQuery(ownModels).data]
  const catalog = useMemo(() => ({ tools: toolPage?.items ?? [], agents: agentPage?.items ?? [], crews: crewPage?.items, models: models?.map(({ id }) => ({ name: id })) }), [toolPage, agentPage, crewPage, models])
  const flow = useMemo(() => dataFlow(good, catalog), [good, catalog])
  const warnings = [...verdict.warnings, ...useMemo(() => fieldWarnings(flow), [flow])]
  const misread = useMemo(() => fieldErrors(flow), [flow])
  const findings = own.length > 0 ? own : [...verdict.errors, ...misread]
  const faulty = new Set(findings.map(({ path }) => path && key(path)))

  const [side, setSide] = useState(new URLSearchParams(location.search).get('side') ?? (isSettings(good) ? 'text' : 'step'))
  const trial = useTestRun(text, good)
  const sample = useSample(runs, flow, trial.played?.history as HistoryEvent[] | undefined)
  const lit = side === 'try' && trial.current ? states(good, trial.current.steps) : undefined

  const [kept, setKept] = useState(true)
  useEffect(() => {
    const stored = saveDraft(namespace, name, base?.text === text ? null : { text, base: base?.version ?? null, at: new Date().toISOString() })
    const timer = setTimeout(() => setKept(stored))
    return () => clearTimeout(timer)
  }, [namespace, name, text, base])

  /** Applies an edit from the diagram or the form as one entry in the shared undo history. */
  function edit(label: string, changes: SectionEdit): boolean {
    try {
      store.edit(label, withExports(changes, catalog))
      setSaid(label)
      return true
    } catch (refusal) {
      if (!(refusal instanceof EditError)) throw refusal
      setSaid(refusal.message)
      return false
    }
  }
  /** Applies an edit of the steps or their order. A refusal stays on the screen, because it asks for a decision. */
  function rearrange(label: string, changes: SectionEdit, done?: () => void, how: Rearrangement = {}) {
    try {
      store.edit(label, keepingValues(changes, catalog, how))
      setSaid(label)
      done?.()
    } catch (refusal) {
      if (!(refusal instanceof EditError)) throw refusal
      setRefused({ message: refusal.message, insist: refusal instanceof ChangedMeaning ? () => rearrange(label, changes, done, { ...how, isMeant: true }) : undefined })
    }
  }
  function back(way: 'undo' | 'redo') {
    const step = way === 'undo' ? history.past.at(-1) : history.future.at(-1)
    if (!step) return
    store.update(way === 'undo' ? undo : redo)
    setSaid(`${way === 'undo' ? 'Undone' : 'Redone'}: ${step.label}`)
  }
  const latest = useRef<{ back: typeof back; nudge: (by: -1 | 1) => void }>({ back, nudge: () => {} })
  useEffect(() => {
    // Listen on the window, because dragging a step loses the focus. Input fields keep their own undo.
    const listen = (event: KeyboardEvent) => {
      if (event.defaultPrevented || (event.target as Element).closest('input, textarea, select, [role=dialog]')) return
      const turn = event.altKey && { ArrowUp: -1, ArrowDown: 1 }[event.key]
      const past = (event.ctrlKey || event.metaKey) && event.key.toLowerCase() === 'z'
      if (turn) latest.current.nudge(turn as -1 | 1)
      else if (past) latest.current.back(event.shiftKey ? 'redo' : 'undo')
      if (turn || past) event.preventDefault()
    }
    addEventListener('keydown', listen)
    return () => removeEventListener('keydown', listen)
  }, [])
  const focus = (name?: string) => name && setTimeout(() => document.querySelector<HTMLElement>(`[data-step="${CSS.escape(name)}"]`)?.focus())
  const show = (path: Path | null) => {
    if (!path) return
    setSelected(key(path))
    setSide('step')
    focus(String(path.at(-1)))
  }
  function nudge(by: -1 | 1) {
    if (!block) return
    const { path } = block
    const spot = beside(listAt(good, path.slice(0, -2))!, path.at(-2) as number, by)
    if (!spot) return
    rearrange(`Moved ${heading(String(path.at(-1)))} ${by < 0 ? 'up' : 'down'}`, (workflow) => moveStep(workflow, path, spot), () => focus(String(path.at(-1))), { moved: path })
  }
  useEffect(() => void (latest.current = { back, nudge }))
  /** Replaces the whole text as one undoable edit. */
  function replace(label: string, text: string, by: Version) {
    store.update((old) => record(old, whole(old.text, text), label))
    setBase(by)
    setSaid(label)
    setDialog(null)
  }

  const title = String(good.document.getIn(['document', 'title']) ?? heading(String(good.document.getIn(['document', 'name']) ?? name)))
  const movedOn = base && newest && newest !== base.version
  const use = base ? `Version ${newest ?? base.version} is published${underWay > 0 ? `; ${underWay}${underWay === 50 ? ' or more' : ''} ${underWay === 1 ? 'run is' : 'runs are'} in progress` : ''}.` : 'Not published yet.'
  const state = !kept ? 'Browser storage is full, so your draft is not saved. Publish it before you leave.' : base?.text === text ? 'No changes.' : base ? `Your draft has ${made || 'some'} unpublished ${made === 1 ? 'change' : 'changes'}.` : 'Your draft is saved in this browser.'
  const problems = <FindingList errors={findings} warnings={warnings} show={show} repair={() => edit('Updated the exports', () => [])} />

  return (
    <Page wide title={title} lead={`${use} ${state}`}
      actions={<>
        <Button look="quiet" icon aria-label={history.past.length > 0 ? `Undo: ${history.past.at(-1)!.label}` : 'Undo'} isDisabled={history.past.length === 0} onPress={() => back('undo')}><Undo size={18} /></Button>
        <Button look="quiet" icon aria-label="Redo" isDisabled={history.future.length === 0} onPress={() => back('redo')}><Redo size={18} /></Button>
        <Suspense><DeleteWorkflow namespace={namespace} name={name} /></Suspense>
        {base && <ButtonLink look="quiet" href={`/workflows/${namespace}/${name}/versions`}>Versions</ButtonLink>}
        {base && <ButtonLink href={`/workflows/${namespace}/${name}/start`}>Start …</ButtonLink>}
        <Button look="main" isDisabled={base?.text === text || findings.length > 0} onPress={() => setDialog(movedOn ? 'merge' : 'publish')}>Publish …</Button>
      </>}>
      {movedOn && (
        <p className={css.stale}><Warning size={16} />Version {newest} was published after you started editing {base.version}.<Button onPress={() => setDialog('merge')}>Merge …</Button></p>
      )}
      <div className={css.layout}>
        <section className={css.board} aria-label="Steps" data-theme={lit && 'dark'}>
          {now.faults.length > 0 && <p className={css.stale}><Warning size={16} />The YAML is invalid. The diagram shows the last valid version.</p>}
          {isSettings(good) && <><p className="quiet">These are settings, so there are no steps. Edit them as YAML, and publish them.</p>{problems}</>}
          {good.main && (
            <Blocks list={good.main} start={describeTrigger(good)} end="End" selected={block && key(block.path)} select={({ path }) => (side === 'inputs' || side === 'trigger' ? show(path) : setSelected(key(path)))} faulty={({ path }) => faulty.has(key(path))}
              state={lit} grip={lit ? undefined : (one) => <Handle block={one} />}
              slot={lit ? undefined : (spot, label) => <Slot spot={spot} label={label}
                add={(step, place) => {
                  const name = newStepName(good, place, step)
                  rearrange(`Added ${heading(name)}`, (workflow) => addNewStep(workflow, place, step, catalog), () => {
                    setSelected(key([...place.list, place.index, name]))
                    if (side === 'inputs' || side === 'trigger') setSide('step')
                    focus(name)
                  })
                }}
                drop={(path: Path, place: Spot) => rearrange(`Moved ${heading(String(path.at(-1)))}`, (workflow) => moveStep(workflow, path, place), undefined, { moved: path })} />} />
          )}
        </section>
        <Tabs className={css.side!} selectedKey={side} onSelectionChange={(next) => setSide(String(next))}>
          <div className={css.tabs}>
            <TabList aria-label="Editor views"><Tab id="step">Step</Tab><Tab id="inputs">Inputs</Tab><Tab id="trigger">Trigger</Tab><Tab id="text">YAML</Tab><Tab id="try">Test</Tab></TabList>
            <Verdict errors={findings.length} warnings={warnings.length} />
          </div>
          <TabPanel id="step" className={css.panel!}>
            {problems}
            {block ? <Suspense fallback={<p className="quiet">Loading …</p>}><Form key={formKey} workflow={good} block={block} sample={sample} catalog={catalog} onward={onward(good, block, rearrange)} edit={edit}
              rename={(name) => {
                if (!edit(`Renamed ${heading(block.name)}`, renameStep(block.path, name, catalog))) return
                const path = key([...block.path.slice(0, -1), name])
                setSelected(path)
                setRenamed({ path, formKey })
              }}
              remove={() => {
                const [index, { blocks }] = [block.path.at(-2) as number, listAt(good, block.path.slice(0, -2))!]
                const next = (blocks[index + 1] ?? blocks[index - 1])?.name
                rearrange(`Deleted ${heading(block.name)}`, (workflow) => deleteStep(workflow, block.path), () => {
                  setSelected(next ?? '')
                  focus(next)
                })
              }} /></Suspense>
              : <p className="quiet">Select a step to edit it. Use a plus button on the line to add a step there.</p>}
          </TabPanel>
          <TabPanel id="inputs" className={css.panel!}>{problems}<Suspense fallback={<p className="quiet">Loading …</p>}><InputsForm workflow={good} edit={edit} /></Suspense></TabPanel>
          <TabPanel id="trigger" className={css.panel!}>{problems}<Suspense fallback={<p className="quiet">Loading …</p>}><TriggerForm workflow={good} edit={edit} /></Suspense></TabPanel>
          <TabPanel id="text" className={css.panel!} data-text>
            <Suspense fallback={<p className="quiet">Loading …</p>}>
              <TextView text={text} step={now.faults.length === 0 ? (block?.body ?? null) : null} change={(changes) => store.update((old) => record(old, changes, TYPING))} undo={() => back('undo')} redo={() => back('redo')} />
            </Suspense>
          </TabPanel>
          <TabPanel id="try" className={css.panel!}>
            <Suspense fallback={<p className="quiet">Loading …</p>}><TestPanel trial={trial} flow={flow} block={block} run={(runs?.find(({ status }) => status === 'completed') ?? runs?.[0])?.id} /></Suspense>
          </TabPanel>
        </Tabs>
      </div>
      <Suspense>
        {refused && <Refusal {...refused} close={() => setRefused(null)} />}
        {dialog === 'publish' && (
          <Publish namespace={namespace} name={name} base={base} newest={newest} text={text} underWay={underWay} close={() => setDialog(null)}
            published={(version) => {
              queries.setQueryData(versions(namespace, name).queryKey, (old) => [{ namespace, name, version: version.version, digest: '', createdAt: new Date().toISOString() }, ...(old ?? [])])
              replace(`Published version ${version.version}.`, version.text, version)
            }}
            overtaken={async () => { await queries.invalidateQueries({ queryKey: versions(namespace, name).queryKey }); setDialog('merge') }} />
        )}
        {dialog === 'merge' && newest && (
          <Merge namespace={namespace} name={name} base={base} newest={newest} text={text} close={() => setDialog(null)} merged={(text, by) => replace(`Merged with version ${by.version}`, text, by)} />
        )}
      </Suspense>
      <p role="status" className={css.said}>{said.words && <span key={said.at}>{said.words}</span>}</p>
    </Page>
  )
}

/** Returns the possible next steps. Returns null for a switch and for a step inside one of its branches. */
function onward(workflow: Workflow, block: Block, rearrange: (label: string, changes: SectionEdit) => void) {
  const list = listAt(workflow, block.path.slice(0, -2))
  if (!list || block.kind === 'switch' || inLane(list, block.path.at(-2) as number)) return null
  return {
    value: thenOf(block) ?? 'continue', names: list.blocks.map(({ name }) => name).filter((name) => name !== block.name),
    set: (then: string) => rearrange(`Changed the step after ${heading(block.name)}`, (now) => then === 'continue' ? unset(now, block.path, ['then']) : put(now, block.path, ['then'], then)),
  }
}

import { useMutation, useQueryClient } from '@tanstack/react-query'
import { useNavigate } from '@tanstack/react-router'
import { useState, type ReactNode } from 'react'
import type { Schemas } from '../api/gateway'
import { asSeen, saveResource, useSeen, type Seen } from '../api/save'
import { CheckInput, TextInput } from '../forms/inputs'
import { Button, ButtonLink } from '../ui/Button'
import { parseName } from '../ui/formValues'
import { Notice, SaveWarnings } from '../ui/Notice'
import { Card } from '../ui/Table'
import { countOf } from '../ui/quantities'
import { ApproversInput, Failure, SecretInput } from './fields'
import { inheritedApproval, isNewWrite } from './inheritedApproval'
import { DocumentChanges, OperationChooser, type Selection } from './OperationChooser'
import { SCHEMES } from './OwnToolForms'
import css from './Tools.module.css'
import { isTrusted, withTrust } from './trust'
import { TrustList } from './TrustInputs'
import { AccessFields, type Access } from './AccessFields'
import { UserAuthenticationFields } from './UserAuthenticationFields'

type Service = Schemas['OpenApiService']

/** An uploaded document or its address. With neither, a stored service keeps its pinned document. */
export interface DocumentSource { document?: string; url?: string }

interface ServiceFormProps {
  stored: Service | undefined
  preview: Schemas['OpenApiPreview']
  source: DocumentSource
  scheme: Pick<Service, 'scheme' | 'keyName'>
  /** The fields that choose the scheme. */
  children: ReactNode
}

const suggestName = (title: string): string => title.toLowerCase().match(/[a-z0-9]+/g)?.slice(0, 2).join('-').slice(0, 40) ?? ''

/** Chooses the operations of a previewed document, and saves the service with exactly that document. */
export function ServiceForm({ stored: shown, preview, source, scheme, children }: ServiceFormProps) {
  const stored = useSeen(shown)
  // The form stays open after a save with warnings.
  const [lastSaved, setLastSaved] = useState<Seen<Service>>()
  const go = useNavigate()
  const cache = useQueryClient()
  const storedApprovers = (id: string): string[] => stored?.tools?.[id]?.approvers ?? []
  const [selection, setSelection] = useState<Selection>(() => {
    const chosen = preview.operations.filter((it) => it.chosen && !it.unsupported).map(({ id }) => id)
    return { chosen, guarded: chosen.filter((id) => storedApprovers(id).length > 0) }
  })
  const [form, setForm] = useState({
    name: stored?.name ?? suggestName(preview.title), baseUrl: preview.baseUrl ?? '', secret: stored?.secret ?? '', approvers: ['role:admin'],
  })
  const [trusted, setTrusted] = useState(() => selection.chosen.filter((id) => isTrusted(stored?.tools?.[id])))
  const [user, setUser] = useState(stored?.authentication?.user)
  const [access, setAccess] = useState<Access>({ authentication: user ? undefined : stored?.authentication, tls: stored?.tls })
  const set = <K extends keyof typeof form>(key: K) => (value: (typeof form)[K]) => setForm((now) => ({ ...now, [key]: value }))
  const chosen = preview.operations.filter(({ id }) => selection.chosen.includes(id))
  const chosenIds = chosen.map(({ id }) => id)
  const security = chosen.find((it) => it.security)?.security
  const inherited = (it: (typeof chosen)[number]) => inheritedApproval(stored, preview.operations, it)
  const needsApprovers = chosen.some((it) => selection.guarded.includes(it.id) && storedApprovers(it.id).length === 0 && !inherited(it))
  const newWrites = chosen.filter((it) => isNewWrite(stored, it))
  const inheriting = newWrites.filter((it) => selection.guarded.includes(it.id) && inherited(it))
    .map((it) => `${it.id} (${inherited(it)?.approvers?.join(', ')})`)
  const unguarded = newWrites.map(({ id }) => id).filter((id) => !selection.guarded.includes(id))

  /** Choosing an operation also selects the approval that its peers require. */
  function select(next: Selection): void {
    const added = preview.operations.filter((it) => next.chosen.includes(it.id) && !selection.chosen.includes(it.id) && inherited(it))
    setSelection({ ...next, guarded: [...new Set([...next.guarded, ...added.map(({ id }) => id)])] })
  }

  function overrides(): Service['tools'] {
    return Object.fromEntries(chosen.flatMap((operation) => {
      const { id } = operation
      const rule = stored?.tools?.[id]
      if (!selection.guarded.includes(id)) return rule ? [[id, { ...rule, approvers: [], approval: undefined }]] : []
      return [[id, { ...rule, approvers: storedApprovers(id).length > 0 ? storedApprovers(id) : form.approvers, ...inherited(operation) }]]
    }))
  }

  const save = useMutation({
    async mutationFn() {
      const name = parseName('Name', form.name)
      if (chosen.length === 0) throw new Error('Choose at least one operation.')
      if (needsApprovers && form.approvers.length === 0) throw new Error('Choose at least one approver.')
      const body = {
        description: stored?.description, prefix: stored?.prefix, timeout: stored?.timeout,
        ...source, documentDigest: preview.documentDigest, baseUrl: form.baseUrl.trim(),
        operations: chosenIds, tools: withTrust(overrides(), chosenIds, trusted), ...access,
        ...(user ? { authentication: { user } } : form.secret !== '' && { secret: form.secret, ...scheme }),
      }
      return saveResource('/v1/openapi-services/{name}', { params: { path: { name } }, body }, lastSaved?.name === name ? lastSaved : stored)
    },
    async onSuccess(saved) {
      setLastSaved(asSeen(saved))
      await cache.invalidateQueries()
      if (!(saved as { warnings?: unknown[] }).warnings?.length) await go({ to: '/tools' })
    },
  })

  return (
    <>
      {stored && preview.changes && <DocumentChanges changes={preview.changes} inUse={stored.operations ?? []} />}
      <OperationChooser preview={preview} selection={selection} onChange={select} />
      <Card title="Service">
        <form className={css.form} onSubmit={(event) => { event.preventDefault(); save.mutate() }}>
          {!stored && <TextInput label="Name" value={form.name} onChange={set('name')} hint="The names of its tools begin with this name." />}
          <TextInput label="Base URL" value={form.baseUrl} onChange={set('baseUrl')} placeholder="https://api.example.com/v1"
            hint={preview.serverUrl && preview.serverUrl !== form.baseUrl ? `The document names ${preview.serverUrl}.` : 'Calls and the secret go only to this address.'} />
          <CheckInput checked={!!user} onChange={(isOn) => setUser(isOn ? { method: 'token' } : undefined)}>Call it under each person’s own account</CheckInput>
          {user && <UserAuthenticationFields value={user} onChange={setUser} />}
          {!user && <SecretInput optional value={form.secret} onChange={set('secret')} isLogin={(scheme.scheme ?? security?.scheme) === 'basic'} />}
          {!user && !access.authentication && security?.scheme && form.secret === '' && <Notice>The chosen operations need a credential ({SCHEMES[security.scheme]}). Choose or create a secret.</Notice>}
          {!user && form.secret !== '' && children}
          <AccessFields hasScheme={!user} value={access} onChange={setAccess} />
          {inheriting.length > 0 && <Notice>These new tools get the approvers of the existing tools: {inheriting.join(', ')}.</Notice>}
          {unguarded.length > 0 && <Notice>These new tools change data and have no approvers: {unguarded.join(', ')}. Select “Needs approval” to add approvers.</Notice>}
          {needsApprovers && <ApproversInput values={form.approvers} onChange={set('approvers')} />}
          {chosen.length > 0 && <TrustList items={chosenIds} trusted={trusted} onChange={setTrusted} />}
          <Failure error={save.error} />
          <SaveWarnings saved={save.data} />
          <div className={css.buttons}>
            <Button type="submit" look="main" isDisabled={save.isPending}>{stored ? 'Save' : `Import ${countOf(chosen.length, 'tool')}`}</Button>
            <ButtonLink look="quiet" href="/tools">{save.isSuccess ? 'Show the tools' : 'Cancel'}</ButtonLink>
          </div>
        </form>
      </Card>
    </>
  )
}

import { useSuspenseQuery } from '@tanstack/react-query'
import { useState } from 'react'
import type { Schemas } from '../api/gateway'
import { wholeList } from '../api/lists'
import { deleteResource, saveResource, useSeen, type Seen } from '../api/save'
import { ActionDialog } from '../forms/ActionDialog'
import { DialogButton, DialogForm } from '../forms/dialogs'
import { TextInput } from '../forms/inputs'
import { parseName, splitList } from '../ui/formValues'
import { SaveWarnings } from '../ui/Notice'
import { countOf } from '../ui/quantities'
import { Card, Table } from '../ui/Table'
import { useLongList } from '../ui/useLongList'

type Reservation = Schemas['Reservation']

const ROWS_PER_PAGE = 20

/** Lists the credentials that only named tools may use: all of them, or those of one team. */
export function ReservationList({ team, mayWrite }: { team?: string; mayWrite: boolean }) {
  const prefix = team ? `team-${team}--` : ''
  const all = useSuspenseQuery(wholeList('/v1/reservations')).data.filter(({ name }) => name.startsWith(prefix))
  const [saved, setSaved] = useState<Reservation>()
  const { search, rows, more } = useLongList(all, 'Search reservations', ({ name }) => name, ROWS_PER_PAGE)
  const remove = (name: string, seen: Seen) =>
    deleteResource('/v1/reservations/{name}', { params: { path: { name } } }, seen)
  return (
    <>
      <SaveWarnings saved={saved} />
      <Card
        title={countOf(all.length, 'reservation')}
        lead="Only the named tools can use a reserved credential, so a copy or a workflow cannot avoid their policies and approvers."
        actions={
          mayWrite && (
            <DialogButton button="New reservation …" look="plain">
              <ReservationForm prefix={prefix} done={setSaved} />
            </DialogButton>
          )
        }
      >
        {search}
        <Table
          label="Reservations"
          rows={rows}
          of={({ name }) => name}
          more={more}
          empty={search ? 'No reservation matches this search.' : 'No credential is reserved.'}
          columns={[
            { name: 'Credential', show: ({ name }) => name },
            { name: 'Reserved for', wraps: true, show: ({ tools }) => tools.join(', ') },
            {
              name: 'Actions',
              acts: true,
              show: (reservation) =>
                mayWrite && (
                  <>
                    <DialogButton button="Edit …">
                      <ReservationForm existing={reservation} done={setSaved} />
                    </DialogButton>
                    <ActionDialog
                      button="Delete …"
                      title={`Delete the reservation of ${reservation.name}?`}
                      act="Delete"
                      stop
                      resource={reservation}
                      send={(_, seen) => remove(seen.name, seen)}
                      done={() => setSaved(undefined)}
                    >
                      <p>Other tools and workflows can then use the credential again.</p>
                    </ActionDialog>
                  </>
                ),
            },
          ]}
        />
      </Card>
    </>
  )
}

function ReservationForm({
  existing: shown,
  prefix = '',
  done,
}: {
  existing?: Reservation
  prefix?: string
  done: (saved: Reservation) => void
}) {
  const existing = useSeen(shown)
  const [typedName, setName] = useState(prefix)
  const [tools, setTools] = useState(existing?.tools.join(', ') ?? '')

  async function save() {
    const name = existing?.name ?? parseName('Credential', typedName)
    return saveResource(
      '/v1/reservations/{name}',
      { params: { path: { name } }, body: { tools: splitList(tools) } },
      existing,
    )
  }

  return (
    <DialogForm title={existing ? `Reserve ${existing.name}` : 'New reservation'} send={save} done={done}>
      {!existing && (
        <TextInput
          label="Credential"
          value={typedName}
          onChange={setName}
          hint="The name of a secret, of a credential in the settings, or of a data source"
        />
      )}
      <TextInput
        label="Tools"
        value={tools}
        onChange={setTools}
        hint="Separate them with commas. In a name, * matches any text."
      />
      <p>All other tools and all workflows lose the credential at once, even if they are already deployed.</p>
    </DialogForm>
  )
}

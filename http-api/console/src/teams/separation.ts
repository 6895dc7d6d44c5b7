import { load, type Schemas } from '../api/gateway'
import { asSeen, saveResource, type Seen } from '../api/save'

type Change = Pick<Schemas['AccessSettings'], 'separation' | 'defaults'>

const loadSettings = async () => asSeen(await load('/v1/access-settings'))

/** Sets one field. A step of the set-up has shown no settings, so it changes the current ones. */
const change = (body: Change) => async (seen?: Seen) => saveResource('/v1/access-settings', { body }, seen ?? await loadSettings())

const preview = (body: Change) => async () => {
  const seen = await loadSettings()
  return { ...await saveResource('/v1/access-settings', { params: { query: { dryRun: true } }, body }, seen), seen }
}

export const separateTeams = change({ separation: 'teams' })

/** Returns the keys that separation would take access from, and what that list can miss. It changes nothing. */
export const previewSeparation = preview({ separation: 'teams' })

export const turnOnSafeDefaults = change({ defaults: '0.7' })

/** Returns the keys and definitions that the safe defaults would stop. It changes nothing. */
export const previewSafeDefaults = preview({ defaults: '0.7' })

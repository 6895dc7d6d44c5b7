import { gateway, unwrap, type Schemas } from '../api/gateway'

const body = { separation: 'teams' as const }

export const separateTeams = () => unwrap(gateway.PUT('/v1/access-settings', { body }))

/** Returns the keys that separation would take access from, and what that list can miss. It changes nothing. */
export const previewSeparation = () => unwrap<Schemas['AccessSettings']>(gateway.PUT('/v1/access-settings', { params: { query: { dryRun: true } }, body }))

const safe = { defaults: '0.7' as const }

export const turnOnSafeDefaults = () => unwrap(gateway.PUT('/v1/access-settings', { body: safe }))

/** Returns the keys and definitions that the safe defaults would stop. It changes nothing. */
export const previewSafeDefaults = () => unwrap<Schemas['AccessSettings']>(gateway.PUT('/v1/access-settings', { params: { query: { dryRun: true } }, body: safe }))

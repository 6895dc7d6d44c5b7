// A real Keycloak with one realm. Every user's password is the user's name.
import { execFileSync, spawn } from 'node:child_process'
import { mkdirSync, openSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { until } from './environment.mjs'

// The network namespace is new, so every port is free. For a browser, localhost and the gateway's 127.0.0.1 are different sites.
const PORT = 7680
export const ISSUER = `http://localhost:${PORT}/realms/company`
export const CLIENT = { id: 'signalbox-console', secret: 'it-is-no-secret-in-a-test' }

const mapper = (protocolMapper, config) => ({ name: protocolMapper, protocol: 'openid-connect', protocolMapper, config: { 'access.token.claim': 'true', ...config } })

const realm = (groupsOfUsers, gateways) => ({
  realm: 'company',
  enabled: true,
  accessTokenLifespan: 1800,
  revokeRefreshToken: true,
  groups: [...new Set(Object.values(groupsOfUsers).flat())].map((name) => ({ name })),
  users: Object.entries(groupsOfUsers).map(([username, groups]) => ({
    username, groups, enabled: true, email: `${username}@example.com`, emailVerified: true, firstName: username, lastName: 'Example',
    credentials: [{ type: 'password', value: username }],
  })),
  clients: [{
    clientId: CLIENT.id,
    secret: CLIENT.secret,
    directAccessGrantsEnabled: true,
    redirectUris: gateways.map((url) => `${url}/v1/session/return`),
    attributes: { 'backchannel.logout.url': `${gateways[0]}/v1/session/logout`, 'backchannel.logout.session.required': 'true' },
    protocolMappers: [
      mapper('oidc-group-membership-mapper', { 'claim.name': 'groups', 'full.path': 'true', 'id.token.claim': 'true' }),
      mapper('oidc-audience-mapper', { 'included.custom.audience': 'signalbox' }),
    ],
  }],
})

/** Starts Keycloak in a process group of its own, and returns its process and a promise of its readiness. */
export function startKeycloak(folder, groupsOfUsers, gateways) {
  const home = join(folder, 'keycloak')
  mkdirSync(join(home, 'data/import'), { recursive: true })
  execFileSync('tar', ['-xzf', process.env.KEYCLOAK_ARCHIVE, '-C', home, '--strip-components=1'])
  writeFileSync(join(home, 'data/import/company-realm.json'), JSON.stringify(realm(groupsOfUsers, gateways)))
  const log = join(folder, 'keycloak.log')
  const out = openSync(log, 'w')
  const env = { PATH: process.env.PATH, HOME: home, JAVA_HOME: process.env.JAVA_HOME, JAVA_OPTS_APPEND: '-Xmx768m -XX:TieredStopAtLevel=1 -Djava.net.preferIPv4Stack=true' }
  const child = spawn(join(home, 'bin/kc.sh'), ['start-dev', '--import-realm', '--http-host=127.0.0.1', `--http-port=${PORT}`], { env, detached: true, stdio: ['ignore', out, out] })
  const ready = until('Keycloak is ready', () => {
    if (child.exitCode !== null) throw new Error(`Keycloak ended: ${readFileSync(log, 'utf8')}`)
    return fetch(`${ISSUER}/.well-known/openid-configuration`).then((answer) => answer.ok, () => false)
  }, 600_000)
  return { child, ready }
}

/** Returns an access token of the user. */
export async function tokenOf(username) {
  const body = new URLSearchParams({ grant_type: 'password', client_id: CLIENT.id, client_secret: CLIENT.secret, username, password: username })
  const answer = await fetch(`${ISSUER}/protocol/openid-connect/token`, { method: 'POST', body })
  if (!answer.ok) throw new Error(`Keycloak refused ${username}: ${await answer.text()}`)
  return (await answer.json()).access_token
}

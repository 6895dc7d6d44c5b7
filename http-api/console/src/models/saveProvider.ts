import { gateway, load, unwrap, type Schemas } from '../api/gateway'
import { fetchAll, requireNew } from '../api/lists'
import { asSeen, deleteResource, reconcile, saveResource, type Seen } from '../api/save'
import { freeName } from '../ui/formValues'

type Provider = Schemas['Provider']

const MAX_SECRET_PREFIX = 50

/** Returns the secret with a provider's key. Without it, a pasted key gets a new secret and replaces nothing. */
export const loadKey = async ({ apiKeySecret: name }: Partial<Provider> = {}): Promise<Seen | undefined> =>
  name ? load('/v1/secrets/{name}', { path: { name } }).then(asSeen, () => undefined) : undefined

/** Saves a provider. A pasted API key is stored as a secret, and a new secret is removed again if the provider is refused. */
export async function saveProvider(name: string, body: Provider, apiKey: string, stored: Seen<Provider> | undefined, seenKey: Seen | undefined): Promise<Provider> {
  // The gateway would store a provider that one in its settings hides.
  if (!stored) await requireNew('/v1/providers', 'provider', name)
  const put = (provider: Provider) => saveResource('/v1/providers/{name}', { params: { path: { name } }, body: provider }, stored)
  if (apiKey === '') return put(body)
  // A key for another address gets its own secret, so that neither address ever receives the other's key.
  const replaced = stored && seenKey && stored.kind === body.kind && stored.baseUrl === body.baseUrl ? await findOwnSecret(name, stored) : undefined
  const params = { path: { name: replaced?.name ?? await freeSecretName(name) } }
  const key = { value: apiKey, origins: replaced?.origins }
  const putKey = () => saveResource('/v1/secrets/{name}', { params, body: key }, replaced)
  if (replaced) {
    // A new key leaves the provider's tag as it is, so the secret is compared before anything is saved.
    await reconcile('/v1/secrets/{name}', params, key, seenKey!)
    // The old key cannot be restored, so it is replaced only after the provider was accepted.
    const saved = await put({ ...body, apiKeySecret: replaced.name })
    await putKey()
    return saved
  }
  const secret = await putKey()
  try {
    return await put({ ...body, apiKeySecret: params.path.name })
  } catch (error) {
    await deleteResource('/v1/secrets/{name}', { params }, asSeen(secret)).catch(() => undefined)
    throw error
  }
}

const findUsers = (secret: string) => unwrap(gateway.GET('/v1/references', { params: { query: { kind: 'secret', name: secret } } }))

/** Returns the provider's secret if nothing else uses it, so that it can be replaced. */
async function findOwnSecret(name: string, { apiKeySecret }: Provider): Promise<Seen<Schemas['Secret']> | undefined> {
  if (!apiKeySecret || apiKeySecret.includes('.')) return undefined
  const { items, hidden } = await findUsers(apiKeySecret)
  const secrets = await fetchAll<Schemas['Secret']>('/v1/secrets')
  const isInSettings = secrets.some((secret) => secret.name === apiKeySecret && (secret.source === 'file' || secret.shadowed))
  return !hidden && !isInSettings && items.every((user) => user.kind === 'provider' && user.name === name) ? asSeen(secrets.find((secret) => secret.name === apiKeySecret)) : undefined
}

async function freeSecretName(provider: string): Promise<string> {
  const secrets = await fetchAll<Schemas['Secret']>('/v1/secrets')
  return freeName(`${provider.slice(0, MAX_SECRET_PREFIX)}-api-key`, secrets.map(({ name }) => name))
}

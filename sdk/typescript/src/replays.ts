import { Client, data } from './client.js'
import { Job } from './jobs.js'
import type { components } from './schema.js'

type Opening = components['schemas']['JobOpening']
export type Comparison = components['schemas']['Comparison']

export interface ReplayOptions extends Pick<Opening, 'model' | 'standIns' | 'liveReads' | 'text' | 'exclude'> {
  /** The name of the replay job. The default is a new one. */
  name?: string
  client?: Client
}

/** A job that the gateway has confirmed to be a replay. `input` is the recorded task. */
export class Replay extends Job {
  constructor(client: Client, name: string, run: string, readonly input: unknown, readonly warnings: string[], path?: string) {
    super(client, name, run, path)
  }

  /** Compares the calls so far with the recording. The field `verdict` is same, different or undecided. */
  async comparison(): Promise<Comparison> {
    return data(await this.client.api.GET('/jobs/{job}/comparison', { params: { path: { job: this.name } } }))
  }
}

/**
 * Opens a replay of a job, or of `{ thread }` or `{ suite, case }`, runs `work` in it, ends it and returns the comparison.
 * Throws a SignalboxError before `work` starts if the gateway does not confirm replay mode.
 */
export async function replay(of: NonNullable<Opening['replay']>, work: (replay: Replay) => Promise<unknown>, options: ReplayOptions = {}): Promise<Comparison> {
  const { client = new Client(), name = `replay-${crypto.randomUUID().slice(0, 13)}`, ...settings } = options
  const params = { path: { job: name } }
  const { id, replay: confirmation } = data(await client.api.PUT('/jobs/{job}', { params, body: { ...settings, replay: of } }))
  const opened = new Replay(client, name, id, confirmation?.input, confirmation?.warnings.map((it) => it.message) ?? [], confirmation?.path)
  try {
    await opened.enter(() => work(opened))
  } finally {
    data(await client.api.DELETE('/jobs/{job}', { params }))
  }
  return opened.comparison()
}

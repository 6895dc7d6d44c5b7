// Sets up an empty gateway in a real browser. It needs a gateway of its own, so only the long tier runs it.
import { after, before, describe, test } from 'node:test'
import { browserPath, Environment } from './environment.mjs'
import { setUpEmptyGateway } from './setup.mjs'

describe('an empty gateway in a browser', { skip: browserPath ? false : 'Chromium was not found. Install it, or set SIGNALBOX_CHROMIUM to its path.' }, () => {
  /** @type {Environment} */
  let env
  before(async () => { env = await Environment.open({ empty: true }) }, { timeout: 600_000 })
  after(() => env?.close())

  test('is set up without a restart or JSON, from the first model call to an approved tool call', () => setUpEmptyGateway(env))
})

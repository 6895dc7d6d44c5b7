// Tests the screens of problems in a real browser. It needs a gateway of its own, so only the long tier runs it.
import assert from 'node:assert/strict'
import { after, before, describe, test } from 'node:test'
import { breakShop } from './brokenShop.mjs'
import { browserPath, Environment } from './environment.mjs'
import { problemJourneys } from './problems.mjs'

const skip = browserPath ? false : 'Chromium was not found. Install it, or set SIGNALBOX_CHROMIUM to its path.'

describe('problems in a browser', { skip }, () => {
  let env
  let shop
  before(async () => {
    env = await Environment.open({ empty: true })
    shop = await breakShop(env)
  })
  after(() => env?.close())

  for (const [title, journey] of Object.entries(problemJourneys)) {
    test(title, async (context) => {
      const page = await env.signedIn(env.admin)
      context.after(() => page.context().close())
      await journey({ env, page, shop })
      assert.deepEqual(page.errors, [])
    })
  }
})

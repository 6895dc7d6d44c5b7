// People use the console in a real browser, against a gateway that runs. `./signalbox test` calls it.
import assert from 'node:assert/strict'
import { after, before, describe, test } from 'node:test'
import { building } from './building.mjs'
import { deciding } from './deciding.mjs'
import { keyboard, mouse } from './hands.mjs'
import { looking } from './looking.mjs'
import { operating } from './operating.mjs'
import { teaming } from './teaming.mjs'
import { watching } from './watching.mjs'
import { browserPath, World } from './world.mjs'

describe('the console in a browser', { skip: browserPath ? false : 'there is no Chromium here: install chromium, or name it in SIGNALBOX_CHROMIUM' }, () => {
  /** @type {World} */
  let world
  let count = 0
  before(async () => { world = await World.open() }, { timeout: 600_000 })
  after(() => world?.close())

  /** A journey gets the world, hands, a way to open pages as somebody, and a name that nothing else has. */
  const go = (title, journey, hands) => test(title, async () => {
    const pages = []
    const open = async (path, key = world.admin) => {
      const page = await (key ? world.signedIn(key) : world.page())
      pages.push(page)
      await page.goto(world.url + path)
      return page
    }
    try {
      await journey({ world, hands, open, name: `case${++count}` })
      assert.deepEqual(pages.flatMap(({ complaints }) => complaints), [])
    } catch (failure) {
      throw new Error(`${failure.message}\nThe page says: ${(await pages.at(-1)?.locator('body').innerText())?.replace(/\s+/g, ' ').slice(-1_500)}`, { cause: failure })
    } finally {
      for (const page of pages) await page.context().close()
    }
  })

  // first, so that its pictures show a tidy gateway
  for (const [title, journey] of Object.entries(looking)) go(title, journey)
  for (const [title, journey] of Object.entries({ ...deciding, ...watching, ...building })) {
    for (const hands of [mouse, keyboard]) go(`${title}, ${hands.name}`, journey, hands)
  }
  for (const [title, journey] of Object.entries({ ...operating, ...teaming })) go(title, journey, keyboard)
})

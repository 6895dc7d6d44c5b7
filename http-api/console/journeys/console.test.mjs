// Tests the console in a real browser against a running gateway. `./signalbox test console` runs this file.
import assert from 'node:assert/strict'
import { after, before, describe, test } from 'node:test'
import { dailyJourneys } from './daily.mjs'
import { editorJourneys } from './editor.mjs'
import { evaluationJourneys } from './evaluations.mjs'
import { formJourneys } from './forms.mjs'
import { apologyJourneys } from './apology.mjs'
import { approvalJourneys } from './approvals.mjs'
import { keyboard, mouse } from './input.mjs'
import { linkJourneys } from './links.mjs'
import { listJourneys } from './lists.mjs'
import { pageJourneys } from './pages.mjs'
import { administrationJourneys } from './administration.mjs'
import { connectionJourneys } from './connections.mjs'
import { conversationJourneys } from './conversations.mjs'
import { crewJourneys } from './crews.mjs'
import { replayJourneys } from './replays.mjs'
import { crashJourneys, runJourneys } from './runs.mjs'
import { savingJourneys } from './saving.mjs'
import { suiteJourneys } from './suites.mjs'
import { teamJourneys } from './teams.mjs'
import { toolJourneys } from './tools.mjs'
import { browserPath, Environment, TIME_FACTOR } from './environment.mjs'

describe('the console in a browser', { skip: browserPath ? false : 'Chromium was not found. Install it, or set SIGNALBOX_CHROMIUM to its path.' }, () => {
  /** @type {Environment} */
  let env
  let count = 0
  before(async () => { env = await Environment.open() }, { timeout: 600_000 * TIME_FACTOR })
  after(() => env?.close())

  /** Each journey receives the environment, an input driver, a function that opens pages as a user, and a unique name. */
  const go = (title, journey, user) => test(title, async () => {
    const pages = []
    const open = async (path, key = env.admin) => {
      const page = await (key ? env.signedIn(key) : env.page())
      pages.push(page)
      await page.goto(env.url + path)
      return page
    }
    try {
      await journey({ env, user, open, name: `case${++count}` })
      assert.deepEqual(pages.flatMap(({ errors }) => errors), [])
    } catch (failure) {
      throw new Error(`${failure.message}\nPage text: ${(await pages.at(-1)?.locator('body').innerText())?.replace(/\s+/g, ' ').slice(-1_500)}`, { cause: failure })
    } finally {
      for (const page of pages) await page.context().close()
    }
  })

  if (process.env.SIGNALBOX_TIER === 'smoke') {
    go('the officer approves the review', approvalJourneys['the officer approves the review'], mouse)
    return
  }

  const long = process.env.SIGNALBOX_TIER === 'long'
  // These run first, so that the screenshots contain no data from other journeys.
  for (const [title, journey] of Object.entries(pageJourneys)) go(title, journey)
  // The default tier runs these with the mouse, and the long tier repeats them with the keyboard alone.
  const input = long ? keyboard : mouse
  for (const [title, journey] of Object.entries({ ...approvalJourneys, ...linkJourneys, ...runJourneys, ...editorJourneys, ...replayJourneys })) go(`${title}, ${input.name}`, journey, input)

  // Each of these runs in one tier.
  const groups = long
    ? [[crashJourneys, keyboard], [suiteJourneys, mouse], [evaluationJourneys, keyboard], [administrationJourneys, keyboard], [formJourneys, mouse], [apologyJourneys, mouse], [connectionJourneys, mouse], [teamJourneys, mouse], [dailyJourneys, mouse]]
    : [[toolJourneys, mouse], [savingJourneys, mouse], [crewJourneys, keyboard], [conversationJourneys, keyboard], [listJourneys, mouse]]
  for (const [journeys, user] of groups) for (const [title, journey] of Object.entries(journeys)) go(title, journey, user)
})

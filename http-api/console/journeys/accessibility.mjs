// Checks the page as it is with axe, for journeys that must first bring it into a state.
import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { join } from 'node:path'

const AXE = readFileSync(createRequire(import.meta.url).resolve('axe-core/axe.min.js'), 'utf8')
export const PHONE = { width: 390, height: 844 }
/** The dark theme changes only colours. It comes first, so that the page is left in the light theme. */
const THEMES = { dark: { runOnly: { type: 'rule', values: ['color-contrast', 'link-in-text-block'] } }, light: {} }

/** Fails if the page has a serious violation in either theme, or is wider than its window. With `strict`, every violation counts. With PICTURES=FOLDER, it saves screenshots. */
export async function assertAccessible(page, name, { strict = false } = {}) {
  if (!(await page.evaluate(() => 'axe' in window))) await page.evaluate(AXE)
  for (const [theme, rules] of Object.entries(THEMES)) {
    await page.evaluate((wanted) => { document.documentElement.dataset.theme = wanted }, theme)
    const violations = await page.evaluate((options) => window.axe.run(document, options).then((all) => all.violations), { ...rules, resultTypes: ['violations'] })
    if (process.env.PICTURES) await page.screenshot({ fullPage: strict, path: join(process.env.PICTURES, `${name}${theme === 'dark' ? '-dark' : ''}.png`) })
    const serious = violations.filter(({ impact }) => strict || ['serious', 'critical'].includes(impact))
    assert.deepEqual(serious.map((it) => `${name}, ${theme}: ${it.id} ${it.nodes[0].html.slice(0, 120)}`), [])
  }
  assert.ok(await page.evaluate(() => document.documentElement.scrollWidth <= innerWidth), `${name} scrolls sideways`)
}

/** Checks the page in a wide window and in that of a phone. */
export async function assertAccessibleAtBothWidths(page, name) {
  await assertAccessible(page, name)
  const size = page.viewportSize()
  await page.setViewportSize(PHONE)
  await assertAccessible(page, `${name}-narrow`)
  await page.setViewportSize(size)
}

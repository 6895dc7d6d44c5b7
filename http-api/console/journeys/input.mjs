// Two input drivers with the same interface: one uses the mouse, and the other only the keyboard.

/** Returns the accessible name of the focused element. */
const focused = (page) => page.evaluate(() => {
  const it = document.activeElement
  if (!it || it === document.body) return ''
  const labelled = (it.getAttribute('aria-labelledby') ?? '').split(' ').map((id) => document.getElementById(id)?.textContent ?? '').join(' ').trim()
  return (it.getAttribute('aria-label') || labelled || it.labels?.[0]?.textContent || it.textContent || '').trim()
})

/** Opens a dialog, fills in its fields and submits it. */
async function fill(page, button, fields, act) {
  await this.press(page, 'button', button)
  await page.getByRole('dialog').waitFor()
  for (const [label, text] of fields) await this.write(page, label, text, page.getByRole('dialog'))
  await this.press(page, 'button', act)
  await page.getByRole('dialog').waitFor({ state: 'hidden' })
}

export const mouse = {
  async move(page, step, place) {
    await page.locator(`[data-step="${step.toLowerCase()}"]`).hover()
    await page.getByRole('button', { name: `Move ${step}`, exact: true }).dragTo(page.getByRole('button', { name: new RegExp(place) }).first(), { force: true, steps: 5 })
  },
  fill,
  name: 'with the mouse',
  async press(page, role, name, within = page) {
    await within.getByRole(role, { name }).first().click()
  },
  async write(page, label, text, within = page) {
    await within.getByLabel(label).fill(text)
  },
  async pick(page, name) {
    await page.getByRole('menuitem', { name, exact: true }).click()
  },
  async choose(page, label, option) {
    await page.getByLabel(label).selectOption({ label: option })
  },
}

export const keyboard = {
  async move(page, step, place) {
    await this.press(page, 'button', `Move ${step}`)
    await page.waitForFunction((handle) => document.activeElement.getAttribute('aria-label') !== handle, `Move ${step}`)
    await this.reach(page, new RegExp(place))
    await page.keyboard.press('Enter')
  },
  fill,
  name: 'with the keyboard alone',
  async reach(page, name) {
    const fits = (text) => (name instanceof RegExp ? name.test(text) : text === name)
    for (let i = 0; i < 150; i++) {
      if (fits(await focused(page))) return
      await page.keyboard.press('Tab')
    }
    throw new Error(`The Tab key does not reach ${name}`)
  },
  async press(page, role, name, within = page) {
    await within.getByRole(role, { name }).first().waitFor()
    await this.reach(page, name)
    await page.keyboard.press('Enter')
  },
  async write(page, label, text, within = page) {
    await within.getByLabel(label).waitFor()
    await this.reach(page, label)
    await page.keyboard.press('ControlOrMeta+A')
    await page.keyboard.type(text)
    // A picker's open list hides the rest of the page from assistive technology. Leaving the field accepts the text.
    if (await page.evaluate(() => document.activeElement.role === 'combobox')) await page.keyboard.press('Tab')
  },
  async choose(page, label, option) {
    await page.getByLabel(label).waitFor()
    await this.reach(page, label)
    await page.keyboard.type(option)
  },
  async pick(page, name) {
    await page.getByRole('menuitem', { name, exact: true }).waitFor()
    for (let i = 0; i < 30 && (await focused(page)) !== name; i++) await page.keyboard.press('ArrowDown')
    await page.keyboard.press('Enter')
  },
}

import { expect, test } from 'vitest'
import { PAGES } from '../routes'
import { sectionAt, sectionsFor } from './sections'

const grants = (...all: string[]) => all.map((permission) => ({ namespace: '*', permission }))
const everything = sectionsFor({ permissions: grants('*', 'admin:*'), teams: [] })

test('every tab is a page, and every page belongs to one of eleven sections', () => {
  expect(everything).toHaveLength(11)
  expect(everything.flatMap(({ tabs }) => tabs).filter(({ to }) => !(to in PAGES))).toEqual([])
  expect(Object.keys(PAGES).filter((path) => !sectionAt(everything, path)).sort()).toEqual(['/account', '/authorize', '/connections', '/login', '/more'])
})

test('a person who may only call models sees their own things, and a lead also the teams and their policies', () => {
  const names = (lead: boolean) => sectionsFor({ permissions: grants('model:a/b:call'), teams: [{ name: 'search', lead }] }).map(({ name }) => name)
  expect(names(false)).toEqual(['Home', 'Calls', 'Usage', 'Models'])
  expect(names(true)).toEqual(['Home', 'Calls', 'Usage', 'Models', 'Teams', 'Safety'])
})

import { useQuery } from '@tanstack/react-query'
import type { ComponentType } from 'react'
import { me } from '../api/reads'
import * as icons from './icons'
import { sectionsFor, type Section, type SectionName } from './sections'

export const SECTION_ICONS: Record<SectionName, ComponentType<{ size: number; strokeWidth?: number }>> = {
  Home: icons.Home, Approvals: icons.Approvals, Problems: icons.Warning, Calls: icons.Calls, Runs: icons.Runs, Usage: icons.Usage,
  Models: icons.Provider, Build: icons.Workflows, Teams: icons.Crew, Safety: icons.Guardrail, Settings: icons.Settings,
}

/** The number of sections that fit in the bottom bar of a phone. The page More lists the others. */
export const PHONE_SECTIONS = 5

/** Returns the sections that the signed-in user may open. */
export function useSections(): Section[] {
  const viewer = useQuery(me).data
  return viewer ? sectionsFor(viewer) : []
}

import type { Step } from '../run/history'
import type { Crew } from './draft'

/** Returns the crew from which a workflow was generated. */
export const crewOf = (definition: unknown): Crew | undefined =>
  (definition as { document?: { metadata?: { crew?: Crew } } } | undefined)?.document?.metadata?.crew

/** Returns the name of the outermost step at a pointer, looking through the stages that run tasks in parallel. */
export const taskAt = (pointer: string): string | undefined =>
  /^\/do\/\d+\/(?:stage\d+\/fork\/branches\/\d+\/)?([^/]+)/.exec(pointer)?.[1]

/** Finds the step of a task. It starts before the steps inside it. */
export const stepOfTask = (name: string, steps: Map<string, Step>): Step | undefined =>
  [...steps].find(([pointer]) => taskAt(pointer) === name)?.[1]

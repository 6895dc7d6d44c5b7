export { Client, SignalboxError, data, type HistoryEvent, type Options } from './client.js'
export { Job, job, type Result, type Tool } from './jobs.js'
export type { components, paths } from './schema.js'

export { Client, SignalboxError, data, type HistoryEvent, type Options } from './client.js'
export { Job, job, type Result, type Tool } from './jobs.js'
export { Replay, replay, type Comparison, type ReplayOptions } from './replays.js'
export type { components, paths } from './schema.js'

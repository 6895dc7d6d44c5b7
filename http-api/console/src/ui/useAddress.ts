import { useNavigate, useSearch } from '@tanstack/react-router'

export type AddressValues<Name extends string> = Partial<Record<Name, string>>

/** Keeps the named values that are not empty, as strings, because the router parses numeric values. */
const pick = <Name extends string>(names: readonly Name[], given: Record<string, unknown>) =>
  Object.fromEntries(names.filter((name) => (given[name] ?? '') !== '').map((name) => [name, String(given[name])])) as AddressValues<Name>

/** Keeps a page's filters in its address, so that a view can be shared and survives a reload. */
export function useAddress<Name extends string>(names: readonly Name[]): [AddressValues<Name>, (changed: AddressValues<Name>) => void] {
  const navigate = useNavigate()
  const change = (changed: AddressValues<Name>) =>
    void navigate({ search: ((before: object) => pick(names, { ...before, ...changed })) as never, replace: true, resetScroll: false })
  return [pick(names, useSearch({ strict: false })), change]
}

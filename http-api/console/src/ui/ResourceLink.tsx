import { Link } from 'react-aria-components'

/** The kinds whose resources each have a page. */
const PAGES: Record<string, string> = {
  agent: '/agents',
  crew: '/crews',
  tool: '/tools',
  workflow: '/workflows',
  team: '/teams',
}
/** The kinds whose resources share one page. */
const LISTS: Record<string, string> = {
  policy: '/policies',
  guardrail: '/guardrails',
  provider: '/providers',
  'model-route': '/routes',
  secret: '/secrets',
  budget: '/limits',
  'mcp-server': '/tools',
  'openapi-service': '/tools',
}

/** Returns the path of the page that shows a resource. A workflow's name is `NAMESPACE/NAME`. */
export const resourcePath = (kind: string, name: string): string | undefined =>
  PAGES[kind] ? `${PAGES[kind]}/${name.split('/').map(encodeURIComponent).join('/')}` : LISTS[kind]

/** Shows the name of a resource, as a link if it has a page. */
export function ResourceLink({ kind, name }: { kind: string; name: string }) {
  const path = resourcePath(kind, name)
  return path ? <Link href={path}>{name}</Link> : name
}

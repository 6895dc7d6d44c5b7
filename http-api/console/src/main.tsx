import '@fontsource-variable/cabin'
import '@fontsource-variable/red-hat-mono'
import './base.css'
import { QueryClientProvider } from '@tanstack/react-query'
import { createRootRoute, createRoute, createRouter, lazyRouteComponent, Outlet, RouterProvider, useRouter } from '@tanstack/react-router'
import { lazy, StrictMode, Suspense, useSyncExternalStore, type ReactNode } from 'react'
import { RouterProvider as AriaRouter } from 'react-aria-components'
import { createRoot } from 'react-dom/client'
import { nextConflict, watchConflicts } from './api/conflict'
import { isUnder, PREFIX } from './api/prefix'
import { queries } from './api/queries'
import { PAGES } from './routes'
import { ErrorPage, NotFoundPage, LoadingPage } from './ui/Fallbacks'
import { Shell } from './ui/Shell'

const wanted = new URLSearchParams(location.search).get('theme') ?? localStorage.getItem('theme')
document.documentElement.dataset.theme = wanted ?? (matchMedia('(prefers-color-scheme: dark)').matches ? 'dark' : 'light')

// A node also serves the page at its root, but the router and the session cookie need the prefix.
if (!isUnder(location.pathname)) history.replaceState(null, '', PREFIX + location.pathname + location.search + location.hash)

const root = createRootRoute({ component: () => <Links><Outlet /><Conflicts /></Links> })
const shell = createRoute({ getParentRoute: () => root, id: 'shell', component: Shell })

const router = createRouter({
  basepath: PREFIX || '/',
  defaultPreload: 'intent',
  defaultErrorComponent: ErrorPage,
  defaultNotFoundComponent: NotFoundPage,
  defaultPendingComponent: LoadingPage,
  scrollRestoration: true,
  routeTree: root.addChildren([
    createRoute({ getParentRoute: () => root, path: '/signin', component: lazyRouteComponent(() => import('./pages/SignInPage')) }),
    createRoute({ getParentRoute: () => root, path: '/v1/links/$token', component: lazyRouteComponent(() => import('./pages/ApprovalLinkPage')) }),
    shell.addChildren(Object.entries(PAGES).map(([path, load]) => createRoute({ getParentRoute: () => shell, path, component: lazyRouteComponent(load) }))),
  ]),
})

/** Routes react-aria links through the router. */
function Links({ children }: { children: ReactNode }) {
  const { navigate } = useRouter()
  return <AriaRouter navigate={(href) => void navigate({ to: href })} useHref={(href) => (href.startsWith('/') ? PREFIX + href : href)}>{children}</AriaRouter>
}

const ConflictDialog = lazy(() => import('./forms/ConflictDialog'))

/** Any save on any page can meet somebody else's change. */
function Conflicts() {
  const conflict = useSyncExternalStore(watchConflicts, nextConflict)
  return conflict && <Suspense><ConflictDialog {...conflict} /></Suspense>
}

createRoot(document.getElementById('root')!).render(
  <StrictMode><QueryClientProvider client={queries}><RouterProvider router={router} /></QueryClientProvider></StrictMode>,
)

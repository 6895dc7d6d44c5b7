import { useQuery } from '@tanstack/react-query'
import { Link, Outlet } from '@tanstack/react-router'
import { useEffect, useState, type ReactNode } from 'react'
import { PREFIX } from '../api/prefix'
import { useLive } from '../api/live'
import { me, myApprovals } from '../api/reads'
import { Button } from './Button'
import { Agent, Approvals, Cluster, Crew, Home, Key, Letter, Limits, Memory, Moon, More, Policies, Runs, Seal, SignOut, Sun, Tool, Workflows } from './icons'
import { Logo } from './Logo'
import { toWords } from '../workflow/condition'
import css from './Shell.module.css'

const MAIN_PAGES = [
  { to: '/', label: 'Home', icon: Home },
  { to: '/approvals', label: 'Approvals', icon: Approvals },
  { to: '/runs', label: 'Runs', icon: Runs },
  { to: '/workflows', label: 'Workflows', icon: Workflows },
  { to: '/agents', label: 'Agents', icon: Agent },
  { to: '/crews', label: 'Crews', icon: Crew },
]

/** The administration pages. */
export const ADMIN_PAGES = [
  { to: '/memory', label: 'Memory', icon: Memory },
  { to: '/tools', label: 'Tools', icon: Tool },
  { to: '/policies', label: 'Policies', icon: Policies },
  { to: '/access', label: 'Roles and keys', icon: Key },
  { to: '/limits', label: 'Limits', icon: Limits },
  { to: '/audit', label: 'Audit log', icon: Seal },
  { to: '/cluster', label: 'Cluster', icon: Cluster },
  { to: '/dead-letters', label: 'Dead letters', icon: Letter },
]

export function Shell() {
  const waiting = useQuery(myApprovals).data?.items.length ?? 0
  const who = useQuery(me).data
  const up = useLive()
  return (
    <div className={css.shell}>
      <a href="#content" className={css.skip}>Skip to content</a>
      <header className={css.bar}>
        <Link to="/" className={css.name}><Logo />Signalbox</Link>
        <nav aria-label="Main">
          {MAIN_PAGES.map(({ to, label, icon: Icon }) => (
            <Link key={to} to={to} activeOptions={{ exact: to === '/', includeSearch: false }} className={css.place}>
              <Icon size={18} strokeWidth={1.9} aria-hidden />
              <span>{label}</span>
              {to === '/approvals' && waiting > 0 && <b><span className="hidden">pending: </span>{waiting}</b>}
            </Link>
          ))}
        </nav>
        <nav aria-label="Administration" className={css.admin}>
          {ADMIN_PAGES.map(({ to, label, icon: Icon }) => <Link key={to} to={to} activeOptions={{ includeSearch: false }} className={css.place}><Icon size={16} strokeWidth={1.9} aria-hidden /><span>{label}</span></Link>)}
        </nav>
        <div className={css.me}>
          {who && <span className={css.who}><b>{who.name}</b><span className="quiet">{who.roles.map(toWords).join(', ') || (who.localAdmin ? 'administrator' : who.principal)}</span></span>}
          <Link to="/more" className={css.more} aria-label="More"><More size={18} /></Link>
          <Theme />
          <Button look="quiet" icon aria-label="Sign out" onPress={() => void signOut()}><SignOut size={17} /></Button>
        </div>
      </header>
      <main id="content" className={css.content} tabIndex={-1}>
        {!up && <p role="status" className={css.cut}>The gateway is not responding. This page shows the last known state and reconnects automatically.</p>}
        <Outlet />
      </main>
    </div>
  )
}

async function signOut() {
  await fetch(`${PREFIX}/v1/session`, { method: 'DELETE' }).catch(() => null)
  location.assign(`${PREFIX}/signin`)
}

export function Theme() {
  const [dark, setDark] = useState(() => document.documentElement.dataset.theme === 'dark')
  useEffect(() => {
    document.documentElement.dataset.theme = dark ? 'dark' : 'light'
    localStorage.setItem('theme', dark ? 'dark' : 'light')
  }, [dark])
  return <Button look="quiet" icon aria-label={dark ? 'Switch to light theme' : 'Switch to dark theme'} onPress={() => setDark(!dark)}>{dark ? <Sun size={18} /> : <Moon size={18} />}</Button>
}

/** The layout of a page. A page that passes no title must render its own `h1`. */
export function Page({ title, lead, actions, children, wide }: { title?: ReactNode; lead?: ReactNode; actions?: ReactNode; children: ReactNode; wide?: boolean }) {
  return (
    <div className={css.page} data-wide={wide || undefined}>
      {title && <div className={css.head}><div><h1>{title}</h1>{lead && <p>{lead}</p>}</div>{actions && <div className={css.actions}>{actions}</div>}</div>}
      {children}
    </div>
  )
}

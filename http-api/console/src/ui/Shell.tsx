import { useQuery } from '@tanstack/react-query'
import { Link, Outlet, useLocation } from '@tanstack/react-router'
import { useState, type ReactNode } from 'react'
import { PREFIX } from '../api/prefix'
import { read } from '../api/gateway'
import { useLive } from '../api/live'
import { formatTotal, me, myApprovals } from '../api/reads'
import { Button } from './Button'
import { Moon, More, SignOut, Sun } from './icons'
import { Logo } from './Logo'
import { PHONE_SECTIONS, SECTION_ICONS, useSections } from './navigation'
import { sectionAt } from './sections'
import css from './Shell.module.css'

export function Shell() {
  const waiting = useQuery(myApprovals).data
  const who = useQuery(me).data
  const up = useLive()
  const upgrade = useQuery({ ...read('/v1/cluster/upgrade'), enabled: who?.operator === true, retry: false, refetchInterval: 60_000 }).data
  const sections = useSections()
  const pathname = useLocation({ select: (location) => location.pathname })
  const current = sectionAt(sections, pathname)
  const tabs = current?.tabs.some(({ to }) => to === pathname) ? current.tabs : []
  return (
    <div className={css.shell}>
      <a href="#content" className={css.skip}>Skip to content</a>
      <header className={css.bar}>
        <Link to="/" className={css.name}><Logo />Signalbox</Link>
        <nav aria-label="Main">
          {sections.map((section, index) => {
            const Icon = SECTION_ICONS[section.name]
            return (
              <Link key={section.name} to={section.to} activeOptions={{ exact: true, includeSearch: false }} className={css.place}
                data-current={section === current || undefined} data-overflow={index >= PHONE_SECTIONS || undefined}>
                <Icon size={18} strokeWidth={1.9} aria-hidden />
                <span>{section.name}</span>
                {section.name === 'Approvals' && !!waiting?.items.length && <b><span className="hidden">pending: </span>{formatTotal(waiting)}</b>}
              </Link>
            )
          })}
          <Link to="/more" className={`${css.place} ${css.more}`} data-current={pathname === '/more' || undefined}><More size={18} aria-hidden /><span>More</span></Link>
        </nav>
        <div className={css.me}>
          {who && <Link to="/account" className={css.who} title={who.name}><b>{who.name}</b><span className="quiet">Your account</span></Link>}
          <Theme />
          <Button look="quiet" icon aria-label="Sign out" onPress={() => void signOut()}><SignOut size={17} /></Button>
        </div>
      </header>
      <main id="content" className={css.content} tabIndex={-1}>
        {!up && <p role="status" className={css.cut}>The gateway is not responding. This page shows the last known state and reconnects automatically.</p>}
        {who?.frozenCopy && (
          <p role="status" className={css.cut}>
            <b>This gateway is a frozen copy and sends nothing.</b> If it replaces its original, an operator runs <code>signalbox server resume</code>.
          </p>
        )}
        {who?.restoredWrites && !who.frozenCopy && <p role="status" className={css.cut}>Some calls may have been made before the restore. <Link to="/unresolved">Resolve them.</Link></p>}
        {upgrade?.finalized === false && (
          <p role="status" className={css.cut}>
            <b>The upgrade is not finalized.</b> You can still roll back, and features that need format level {upgrade.newestLevel} are off.
            {upgrade.olderNodes.length > 0 ? ' Upgrade the remaining nodes, and then run ' : ' When you no longer need to roll back, run '}<code>signalbox server upgrade finalize</code>.
          </p>
        )}
        {tabs.length > 1 && (
          <nav aria-label={current!.name} className={css.tabs}>
            <div>{tabs.map(({ to, label }) => <Link key={to} to={to} activeOptions={{ includeSearch: false }}>{label}</Link>)}</div>
          </nav>
        )}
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
  // Only a choice is stored. Until then, the console follows the system's setting.
  const toggle = () => {
    const theme = dark ? 'light' : 'dark'
    document.documentElement.dataset.theme = theme
    localStorage.setItem('theme', theme)
    setDark(!dark)
  }
  return <Button look="quiet" icon aria-label={dark ? 'Switch to light theme' : 'Switch to dark theme'} onPress={toggle}>{dark ? <Sun size={18} /> : <Moon size={18} />}</Button>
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

import { useQuery } from '@tanstack/react-query'
import { Link, Outlet, useLocation } from '@tanstack/react-router'
import { useState, type ReactNode } from 'react'
import { PREFIX } from '../api/prefix'
import { useLive } from '../api/live'
import { me, myApprovals } from '../api/reads'
import { Button } from './Button'
import { Moon, More, SignOut, Sun } from './icons'
import { Logo } from './Logo'
import { PARENT_ENTRIES, useNavigation } from './navigation'
import { toWords } from '../workflow/condition'
import css from './Shell.module.css'

export function Shell() {
  const waiting = useQuery(myApprovals).data?.items.length ?? 0
  const who = useQuery(me).data
  const up = useLive()
  const { daily, groups } = useNavigation()
  const parent = useLocation({ select: ({ pathname }) => PARENT_ENTRIES[pathname.split('/')[1] ?? ''] })
  const statusOf = (to: string) => (to === parent ? 'active' : undefined)
  return (
    <div className={css.shell}>
      <a href="#content" className={css.skip}>Skip to content</a>
      <header className={css.bar}>
        <Link to="/" className={css.name}><Logo />Signalbox</Link>
        <nav aria-label="Main">
          {daily.map(({ to, label, icon: Icon }) => (
            <Link key={to} to={to} activeOptions={{ exact: to === '/', includeSearch: false }} className={css.place} data-status={statusOf(to)}>
              <Icon size={18} strokeWidth={1.9} aria-hidden />
              <span>{label}</span>
              {to === '/approvals' && waiting > 0 && <b><span className="hidden">pending: </span>{waiting}</b>}
            </Link>
          ))}
          <Link to="/more" className={`${css.place} ${css.more}`}><More size={18} aria-hidden /><span>More</span></Link>
        </nav>
        <div className={css.groups}>
          {groups.map(({ title, entries }) => (
            <nav key={title} aria-label={title}>
              <p aria-hidden>{title}</p>
              {entries.map(({ to, label, icon: Icon }) => (
                <Link key={to} to={to} activeOptions={{ includeSearch: false }} className={css.place} data-status={statusOf(to)}>
                  <Icon size={16} strokeWidth={1.9} aria-hidden />
                  <span>{label}</span>
                </Link>
              ))}
            </nav>
          ))}
        </div>
        <div className={css.me}>
          {who && <span className={css.who}><b>{who.name}</b><span className="quiet">{who.roles.map(toWords).join(', ') || (who.localAdmin ? 'administrator' : who.principal)}</span></span>}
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

import { Link } from '@tanstack/react-router'
import { PHONE_SECTIONS, useSections } from '../ui/navigation'
import { Page } from '../ui/Shell'
import css from './MorePage.module.css'

const ACCOUNT = { name: 'You', tabs: [{ to: '/account', label: 'Your account' }, { to: '/connections', label: 'Your connections' }] }

/** Links to the pages that do not fit in the bottom bar of a narrow screen. */
export default function MorePage() {
  return (
    <Page title="More">
      {[ACCOUNT, ...useSections().slice(PHONE_SECTIONS)].map(({ name, tabs }) => (
        <section key={name} className={css.group}>
          <h2>{name}</h2>
          <div>{tabs.map(({ to, label }) => <Link key={to} to={to}>{label}</Link>)}</div>
        </section>
      ))}
    </Page>
  )
}

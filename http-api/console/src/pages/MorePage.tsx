import { Link } from '@tanstack/react-router'
import { Page, ADMIN_PAGES } from '../ui/Shell'
import css from './HomePage.module.css'

/** Links to the administration pages on screens that are too narrow for the sidebar. */
export default function MorePage() {
  return (
    <Page title="More">
      <nav aria-label="More pages" className={css.mine}>{ADMIN_PAGES.map(({ to, label, icon: Icon }) => <Link key={to} to={to} className={css.question}><Icon size={18} aria-hidden /><b>{label}</b></Link>)}</nav>
    </Page>
  )
}

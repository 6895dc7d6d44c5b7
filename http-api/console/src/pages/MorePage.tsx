import { Link } from '@tanstack/react-router'
import { useNavigation } from '../ui/navigation'
import { Page } from '../ui/Shell'
import css from './MorePage.module.css'

/** Links to the pages that do not fit in the bottom bar of a narrow screen. */
export default function MorePage() {
  return (
    <Page title="More">
      {useNavigation().groups.map(({ title, entries }) => (
        <section key={title} className={css.group}>
          <h2>{title}</h2>
          <div>{entries.map(({ to, label, icon: Icon }) => <Link key={to} to={to}><Icon size={18} aria-hidden />{label}</Link>)}</div>
        </section>
      ))}
    </Page>
  )
}

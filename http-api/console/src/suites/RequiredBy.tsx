import { Link } from 'react-aria-components'

/** Links to the agents and crews that must pass a suite. Each is given as `KIND/NAME`. */
export function RequiredBy({ users }: { users: string[] }) {
  return <span>{users.map((user, i) => <span key={user}>{i > 0 && ', '}<Link href={`/${user.replace('/', 's/')}`}>{user.replace('/', ' ')}</Link></span>)}</span>
}

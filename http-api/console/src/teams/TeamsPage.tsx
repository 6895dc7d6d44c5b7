import { useSuspenseQuery } from '@tanstack/react-query'
import { Link, Navigate, useNavigate } from '@tanstack/react-router'
import { wholeList } from '../api/lists'
import { usePermissions } from '../api/permissions'
import { useViewer } from '../api/viewer'
import { name } from '../pages/decision'
import { Notice } from '../ui/Notice'
import { abridge, countOf } from '../ui/quantities'
import { Page } from '../ui/Shell'
import { Card, Table } from '../ui/Table'
import { useLongList } from '../ui/useLongList'
import { LowMark, useLowAmounts } from '../usage/LowBudgets'
import { MonthSpend, useMonthUsage } from '../usage/MonthSpend'
import { currentLeads, type Team } from './team'
import { TeamForm } from './TeamForm'
import { useTeamBudget } from './useTeamBudget'

const describeMembers = ({ groups, members }: Team) =>
  [groups.length > 0 && `${groups.length === 1 ? 'Group' : 'Groups'} ${abridge(groups, 2)}`, members.length > 0 && countOf(members.length, 'listed member')].filter(Boolean).join(', ')

export default function TeamsPage() {
  const { led, separation } = useViewer()
  const may = usePermissions()
  const seesAll = may('admin:team:read')
  const all = useSuspenseQuery(wholeList('/v1/teams')).data.filter((team) => seesAll || led.includes(team.name)).sort((a, b) => a.name.localeCompare(b.name))
  const teams = useLongList(all, 'Search teams', (team) => [team.name, team.description, ...team.groups, ...team.leads, ...team.members].join(' '), 15)
  const usage = useMonthUsage('team')
  const describeBudget = useTeamBudget()
  const low = useLowAmounts()
  const go = useNavigate()
  if (!seesAll && all.length === 1) return <Navigate to="/teams/$name" params={{ name: all[0]!.name }} replace />
  const empty = all.length > 0 ? 'No team matches this search.' : seesAll ? 'There are no teams yet. Select “New team” to give people models and a budget.' : 'You do not lead a team.'
  return (
    <Page title="Teams" lead="A team gives its members models, tools and a budget."
      actions={may('admin:team:write') && <TeamForm offersSeparation={all.length === 0 && separation !== 'teams' && may('admin:role:write')} done={(team) => void go({ to: '/teams/$name', params: { name: team.name } })} />}>
      {separation !== 'teams' && all.length > 0 && may('admin:role:write') && (
        <Notice>Teams are not separated, so a member can read the threads and sessions of others. Turn separation on under <Link to="/settings">Settings</Link>.</Notice>
      )}
      <Card title={countOf(all.length, 'team')}>
        {teams.search}
        <Table label="Teams" rows={teams.rows} of={(team) => team.name} more={teams.more} empty={empty} columns={[
          { name: 'Team', wraps: true, show: (team) => <><Link to="/teams/$name" params={{ name: team.name }}>{team.name}</Link>{team.description && <p className="quiet">{team.description}</p>}</> },
          { name: 'Leads', wraps: true, show: (team) => abridge(currentLeads(team).map(name), 2) || <span className="quiet">None</span> },
          { name: 'Members', wraps: true, show: (team) => describeMembers(team) || <span className="quiet">None</span> },
          { name: 'Spent this month', figures: true, show: (team) => <MonthSpend usage={usage} of={team.name} /> },
          { name: 'Budget', wraps: true, show: (team) => <>{describeBudget(team)}<LowMark amounts={low} team={team.name} /></> },
        ]} />
      </Card>
    </Page>
  )
}

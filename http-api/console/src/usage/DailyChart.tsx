import { Bar, BarChart, CartesianGrid, ResponsiveContainer, Tooltip, XAxis, YAxis } from 'recharts'
import { formatDay, METRICS, type Metric } from './report'
import css from './Usage.module.css'

const TICK = { fill: 'var(--ink-3)', fontSize: 13 }
const TOOLTIP = { background: 'var(--raised)', border: '1px solid var(--line)', borderRadius: 6, whiteSpace: 'normal', overflowWrap: 'anywhere', maxWidth: 260 } as const

/** Draws stacked bars by day. It is hidden from screen readers, because the page has the same figures as tables. */
export default function DailyChart({ days, series, metric }: { days: string[]; series: { name: string; values: number[] }[]; metric: Metric }) {
  const data = days.map((day, i) => ({ day, ...Object.fromEntries(series.map(({ values }, index) => [`series${index}`, values[i] || null])) }))
  const shorten = (value: number) => (metric === 'cost' ? '$' : '') + value.toLocaleString('en', { notation: 'compact', maximumSignificantDigits: 3 })
  return (
    <div className={css.chart} aria-hidden>
      <ResponsiveContainer>
        <BarChart data={data} accessibilityLayer={false} margin={{ top: 8, right: 12, bottom: 0, left: 0 }}>
          <CartesianGrid vertical={false} stroke="var(--line)" />
          <XAxis dataKey="day" tickFormatter={formatDay} tick={TICK} tickLine={false} stroke="var(--line-strong)" minTickGap={24} />
          <YAxis width="auto" tickFormatter={shorten} tick={TICK} tickLine={false} axisLine={false} allowDecimals={metric === 'cost'} />
          <Tooltip isAnimationActive={false} cursor={{ fill: 'var(--hover)' }} contentStyle={TOOLTIP} itemStyle={{ color: 'var(--ink)', padding: 0 }}
            labelFormatter={(day) => formatDay(String(day))} formatter={(value) => METRICS[metric].format(Number(value))} separator=": " />
          {series.map(({ name }, index) => (
            <Bar key={name} name={name} dataKey={`series${index}`} stackId="day" fill={`var(--series-${index})`} stroke="var(--surface)" maxBarSize={56} isAnimationActive={false} />
          ))}
        </BarChart>
      </ResponsiveContainer>
    </div>
  )
}

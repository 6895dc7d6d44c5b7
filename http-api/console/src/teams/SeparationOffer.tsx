import { useQuery } from '@tanstack/react-query'
import { useEffect, useState } from 'react'
import { CheckInput } from '../forms/inputs'
import { abridge } from '../ui/quantities'
import { previewSeparation } from './separation'

/** Offers separation with the first team. It is preselected only if no key is known to lose access. */
export function SeparationOffer({ onChange }: { onChange: (separates: boolean) => void }) {
  const { data, error } = useQuery({
    queryKey: ['separation dry run'],
    queryFn: previewSeparation,
    gcTime: 0,
    retry: false,
  })
  const [choice, setChoice] = useState<boolean>()
  const losers = data && [...new Set((data.keys ?? []).map(({ principal }) => principal))]
  const separates = choice ?? losers?.length === 0
  useEffect(() => onChange(separates), [onChange, separates])
  const effect = error
    ? `The gateway could not check which keys lose access. ${error.message}`
    : !losers
      ? 'Checking which keys lose access …'
      : losers.length === 0
        ? 'Judged by the audit log, no key loses access.'
        : `Judged by the audit log, ${abridge(losers, 3)} may lose access.`
  return (
    <div>
      <CheckInput checked={separates} onChange={setChoice}>
        Turn separation on
      </CheckInput>
      <p className="quiet">Without it, members can read the threads and sessions of other teams. {effect}</p>
    </div>
  )
}

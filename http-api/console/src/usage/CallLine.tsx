import { Link } from '@tanstack/react-router'
import type { Schemas } from '../api/gateway'
import { describeFailure, describeStatus } from '../calls/status'
import { formatCaller } from '../ui/plainWords'
import { countOf } from '../ui/quantities'
import { dollars } from '../ui/runs'
import { StatusBadge } from '../ui/StatusBadge'
import { moment } from '../ui/time'
import css from './Usage.module.css'

/** One model call in a short list, with its outcome and cost. It links to the call's conversation. */
export function CallLine({ call }: { call: Schemas['ModelCall'] }) {
  const { id, status, model, caller, startedAt, inputTokens, outputTokens, priced, estimated, costMicros = 0, preview } = call
  const answered = status === 200
  return (
    <div className={css.call}>
      <StatusBadge small state={describeStatus(call).state} word={false} />
      <div>
        <Link to="/calls/$id" params={{ id }}>{model}</Link>
        {preview && <p className={css.preview}>{preview}</p>}
        <p className="quiet">{formatCaller(caller)}, {moment(startedAt)}{answered ? `, ${countOf(inputTokens + outputTokens, 'token')}` : `. ${describeFailure(call)}`}</p>
      </div>
      {priced ? <span className="figures">{dollars(costMicros / 1e6)}{estimated && ' (estimated)'}</span> : answered && <span className={css.unpriced}>No price</span>}
    </div>
  )
}

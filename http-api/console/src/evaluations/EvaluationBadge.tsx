import { StatusBadge } from '../ui/StatusBadge'
import { resultOf, type Evaluation } from './report'

export const EvaluationBadge = ({ evaluation }: { evaluation: Evaluation }) => <StatusBadge {...resultOf(evaluation)} small />

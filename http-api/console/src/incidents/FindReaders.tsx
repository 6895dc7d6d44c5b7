import { Link } from '@tanstack/react-router'
import { usePermissions } from '../api/permissions'
import { choosePassage, MIN_PASSAGE_LENGTH } from './passage'

/** Links to the incident search for some content. The passage travels in the history's state, because addresses end up in logs. */
export function FindReaders({ content }: { content: unknown }) {
  const may = usePermissions()
  const passage = choosePassage(content)
  if (!may('incident:search') || passage.length < MIN_PASSAGE_LENGTH) return null
  return <p><Link to="/incidents" state={{ passage } as never}>Find who else read this</Link></p>
}
